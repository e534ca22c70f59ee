/** A change to the recorded types of a release. `find` occurs exactly once in its `library.txt`. */
interface DeclaredBreak {
  readonly find: string;
  readonly put: string;
}

const gains = (name: string, member: string): DeclaredBreak => ({
  find: `interface ${name} {\n`,
  put: `interface ${name} {\n${member}\n`,
});
const anyOperator: DeclaredBreak = {
  find: "readonly LabelExpression[]",
  put: 'readonly (Omit<LabelExpression, "operator"> & { readonly operator: string })[]',
};
// programs of later releases use members of the result, such as `startOperator`, that a Testbed lacks
const createdTestbed: DeclaredBreak = {
  find: "(options: TestbedOptions): Testbed<Command>;",
  put: '(options: TestbedOptions): Testbed<Command> & ReturnType<typeof import("jackdaw/crashtest").createTestbed<Command>>;',
};

/**
 * Where today's types cannot fit those of a release, mostly because another release contradicts it.
 * The manual must declare each of these. They change the record instead of excusing an export,
 * so the rest of that export, and all that uses it, is still compared.
 */
export const declaredBreaks: Readonly<Record<string, readonly DeclaredBreak[]>> = {
  "16ac5eea": [
    // programs of the next release call these members, so a fake that lacks them cannot fit
    gains(
      "ControllerManager extends Manager",
      'provide(kind: import("./resource.ts").Resource): void;',
    ),
    gains("Index<T extends KubeObject>", "count(value: string): number;"),
    gains("Testbed<Command>", "readonly runFor: (ms: number) => Promise<void>;"),
    // programs of the next release give a selector the plain strings of a spec
    anyOperator,
    createdTestbed,
  ],
  e61fbb3d: [
    // programs of the former release rely on the four operators; a selector still takes any
    { find: '"DoesNotExist" | (string & {})', put: '"DoesNotExist"' },
    anyOperator,
    // a correction: its Wire made a readonly array into an object whose methods cannot be called
    {
      find: "? Wire<U>[] :",
      put: "? Wire<U>[] : T extends readonly unknown[] ? { [K in keyof T]: Wire<T[K]> } :",
    },
    createdTestbed,
  ],
  "8ededc89": [
    // programs of all former releases give a SimFaults to what has the type of this result
    { find: "createSimFaults(): Required<SimFaults>", put: "createSimFaults(): SimFaults" },
  ],
};

/**
 * The lines of a release's `simulation.txt` that differ today. Only the behaviour of the real
 * Kubernetes justifies such a change, and the changelog must declare it.
 */
export const changedFields: readonly RegExp[] = [
  // a kubelet sorts the statuses of containers by their names
  /^Pod\/web\.status\.containerStatuses\.\d\.(name|image) /,
  // the API server returns each quantity as a text
  /\.resources\.limits\.cpu = 1$/,
];
