/**
 * Mutants of one file. Each row has a name, a part of the name of the test that catches it, and the
 * change.
 */
export const inFile = (file, test, rows) =>
  rows.map(([name, named, find, put]) => ({
    name,
    what: `breaks "${named}"`,
    file,
    find,
    put,
    test,
    named,
  }));
