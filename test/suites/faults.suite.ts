import { describeSuite } from "./describe-suite.ts";

describeSuite(import.meta.filename);
