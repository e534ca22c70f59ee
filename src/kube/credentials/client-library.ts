// Import this file, not the package, with `import()`: a bundle can then leave out the package's generated clients, which are most of it.
export { KubeConfig } from "@kubernetes/client-node";
