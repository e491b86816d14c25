import type { IncomingMessage, ServerResponse } from 'node:http';
import { errorMessage } from '../../../base/errors.ts';
import { readBounded } from '../../../base/http/read-bounded.ts';
import type { AdmissionReview } from '../../../generated/types/admission-v1.ts';
import type { Reviewer } from './reviewer.ts';

/** Large enough for two objects of the maximum size: the old and the new one. */
const bodyMaxBytes = 8 * 1024 * 1024;

/** Responds to an AdmissionReview, and with 400 to anything else. */
async function reply(reviewer: Reviewer, body: string): Promise<AdmissionReview> {
  const { apiVersion, kind, request } = JSON.parse(body) as Partial<AdmissionReview>;
  if (apiVersion !== 'admission.k8s.io/v1' || kind !== 'AdmissionReview' || request?.resource === undefined)
    throw new Error('this is not an AdmissionReview of admission.k8s.io/v1');
  return { apiVersion, kind, response: await reviewer.review(request) };
}

/** Handles the API server's webhook calls. Returns false for other requests. */
export function admissionWebhook(reviewer: Reviewer): (request: IncomingMessage, response: ServerResponse) => boolean {
  return (request, response) => {
    if (request.method !== 'POST') return false;
    void readBounded(request, bodyMaxBytes, () => new Error(`a review is limited to ${bodyMaxBytes} bytes`))
      .then((body) => reply(reviewer, body.toString()))
      .then(
        (review) => {
          response.writeHead(200, { 'content-type': 'application/json' });
          response.end(JSON.stringify(review));
        },
        (err: unknown) => {
          response.writeHead(400, { 'content-type': 'text/plain; charset=utf-8', connection: 'close' });
          response.end(`${errorMessage(err)}\n`);
        },
      );
    return true;
  };
}
