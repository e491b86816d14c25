/**
 * - config: the configured URL is invalid
 * - service: the Service does not exist, or has no such port or no address
 * - connect: the connection failed, or the certificate is not trusted
 * - timeout: no response in time
 * - status: the response status is not 200
 * - body: the response cannot be parsed
 */
export type WebhookErrorCode = 'config' | 'service' | 'connect' | 'timeout' | 'status' | 'body';

/** A failed call to a webhook. The message names the cause as upstream does. */
export class WebhookError extends Error {
  override readonly name = 'WebhookError';
  readonly code: WebhookErrorCode;
  /** Status of the response, if it was not 200. */
  readonly status: number | undefined;
  /** The beginning of the body of such a response. */
  readonly body: string | undefined;
  constructor(
    code: WebhookErrorCode,
    message: string,
    options: ErrorOptions & { readonly status?: number; readonly body?: string } = {},
  ) {
    super(message, options);
    this.code = code;
    this.status = options.status;
    this.body = options.body;
  }
}
