/** The waiting reason of a container that failed to start. */
export class StartError extends Error {
  readonly code: string;
  /** The remaining delay, if the container was not tried because it is backing off. */
  readonly backOffMs: number | undefined;
  constructor(code: string, message: string, options?: ErrorOptions & { readonly backOffMs?: number }) {
    super(message, options);
    this.code = code;
    this.backOffMs = options?.backOffMs;
  }
}
