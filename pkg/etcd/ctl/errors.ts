/** The exit codes of upstream's etcdctl. */
export const exitCodes = { error: 1, badConnection: 2, badFeature: 4, interrupted: 5, badArguments: 128 } as const;

export class EtcdctlError extends Error {
  override readonly name = 'EtcdctlError';
  readonly exitCode: number;
  constructor(kind: keyof typeof exitCodes, message: string, options?: ErrorOptions) {
    super(message, options);
    this.exitCode = exitCodes[kind];
  }
}

export function badArguments(message: string): EtcdctlError {
  return new EtcdctlError('badArguments', message);
}

/** Returns the server's message without the gRPC status that grpc-js puts before it. */
export function serverMessage(err: unknown): string {
  const text = err instanceof Error ? err.message : String(err);
  if (/^4 DEADLINE_EXCEEDED: /.test(text)) return 'context deadline exceeded';
  // etcd3 substitutes the server's message for the lease ID in its error text.
  return text.replace(/^Lease (.*) is expired or revoked$/, '$1').replace(/^\d+ [A-Z_]+: /, '');
}
