/** A certificate with its private key, both PEM. It has its own file so that public types do not need Node's. */
export interface KeyPair {
  readonly certPem: string;
  readonly keyPem: string;
}
