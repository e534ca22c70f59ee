// `make patterns`: prints what each pattern costs, on the simulated cluster and in virtual time.
import { type Figures, measureCeph, measureShow, tableOf } from "./measure.ts";
import { shows } from "./shows.ts";

const all: Figures[] = [];
for (const show of shows) all.push(await measureShow(show));
console.log(tableOf([...all, await measureCeph()]));
