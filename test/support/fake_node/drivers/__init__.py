"""Programs that a test in TypeScript starts with `runPython`, to record their devices or to read their answers as the operator does."""
