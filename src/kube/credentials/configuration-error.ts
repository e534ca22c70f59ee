/**
 * An error in the user's configuration. The message is one sentence that says what to do. Retrying does not help.
 *
 * @example
 * if (context === undefined) throw new ConfigurationError("The kubeconfig has no current context: set one with `kubectl config use-context`");
 */
export class ConfigurationError extends Error {
  override readonly name = "ConfigurationError";

  constructor(message: string, options: { cause?: unknown } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause });
  }
}
