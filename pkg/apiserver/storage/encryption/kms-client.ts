import { Client, credentials, Metadata } from '@grpc/grpc-js';
import type { Clock } from '../../../base/clock.ts';
import { decodeKms, encodeKms, type KmsAnnotations, type KmsMessage } from './kms-messages.ts';

export interface KmsStatus {
  readonly version: string;
  readonly healthz: string;
  readonly keyId: string;
}

export interface EncryptedKey {
  readonly ciphertext: Buffer;
  readonly keyId: string;
  readonly annotations: KmsAnnotations;
}

/** A client of a KMS plugin (KMS v2) on its unix socket. Every call ends after the configured timeout. */
export class KmsClient {
  readonly #client: Client;
  readonly #timeoutMs: number;
  readonly #clock: Clock;
  constructor(socket: string, timeoutMs: number, clock: Clock) {
    this.#clock = clock;
    this.#client = new Client(`unix:${socket}`, credentials.createInsecure(), {
      'grpc.default_authority': 'localhost',
    });
    this.#timeoutMs = timeoutMs;
  }

  status(): Promise<KmsStatus> {
    return this.#call('Status', 'StatusRequest', {}, 'StatusResponse');
  }
  encrypt(plaintext: Buffer, uid: string): Promise<EncryptedKey> {
    return this.#call('Encrypt', 'EncryptRequest', { plaintext, uid }, 'EncryptResponse');
  }
  async decrypt(request: {
    readonly ciphertext: Buffer;
    readonly uid: string;
    readonly keyId: string;
    readonly annotations: KmsAnnotations;
  }): Promise<Buffer> {
    const { plaintext } = await this.#call<{ readonly plaintext: Buffer }>(
      'Decrypt',
      'DecryptRequest',
      request,
      'DecryptResponse',
    );
    return plaintext;
  }
  close(): void {
    this.#client.close();
  }

  #call<T>(method: string, requestType: KmsMessage, request: object, responseType: KmsMessage): Promise<T> {
    return new Promise((resolve, reject) => {
      const call = this.#client.makeUnaryRequest(
        `/v2.KeyManagementService/${method}`,
        (value: object) => encodeKms(requestType, value),
        (wire: Buffer) => decodeKms<T>(responseType, wire),
        request,
        new Metadata(),
        (err, response) => {
          timer.cancel();
          if (err === null && response !== undefined) resolve(response);
          else
            reject(
              expired
                ? new Error(`the KMS plugin did not respond to ${method} within ${this.#timeoutMs} ms`)
                : (err ?? new Error('no response')),
            );
        },
      );
      let expired = false;
      const timer = this.#clock.after(this.#timeoutMs, () => {
        expired = true;
        call.cancel();
      });
    });
  }
}
