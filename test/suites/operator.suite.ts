/** @jest-environment ./test/suites/environment.cjs */
import { describeSuite } from "./describe-suite.ts";

describeSuite(import.meta.filename);
