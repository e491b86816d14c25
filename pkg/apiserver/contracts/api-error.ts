import type { JsonObject } from '../../base/json.ts';
import type { FieldError } from '../../api/behavior.ts';
import { qualifiedResource } from './stored-resources.ts';
import { fieldErrorsMax } from '../../api/field-errors.ts';

/** An error response. It is thrown anywhere below the pipeline, whose last stage writes it as a Status. */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  readonly status: number;
  readonly reason: string;
  readonly details: JsonObject | undefined;
  readonly headers: Readonly<Record<string, string>>;
  /** The metadata of the Status; only set for an expired continue token, with a new one. */
  statusMetadata: JsonObject | undefined;
  /** Write a line of text instead of a Status, as upstream does for errors of its HTTP filters. */
  textOnly = false;
  constructor(
    status: number,
    reason: string,
    message: string,
    details?: JsonObject,
    headers: Readonly<Record<string, string>> = {},
    options?: ErrorOptions,
  ) {
    super(message, options);
    this.status = status;
    this.reason = reason;
    this.details = details;
    this.headers = headers;
  }
}

/** The resource that an error is about: a row of the resource table, or the result of `resourceName`. */
export interface ResourceName {
  readonly group: string;
  /** The plural, or the kind where upstream's message contains the kind. */
  readonly resource: string;
  /** pods, deployments.apps. */
  readonly qualified: string;
}

export function resourceName(group: string, resource: string): ResourceName {
  return { group, resource, qualified: qualifiedResource(group, resource) };
}

function detailsOf(served: ResourceName, name: string): JsonObject {
  return {
    ...(name === '' ? {} : { name }),
    ...(served.group === '' ? {} : { group: served.group }),
    kind: served.resource,
  };
}

export function notFound(served: ResourceName, name: string): ApiError {
  return new ApiError(404, 'NotFound', `${served.qualified} "${name}" not found`, detailsOf(served, name));
}

export function alreadyExists(served: ResourceName, name: string): ApiError {
  return new ApiError(409, 'AlreadyExists', `${served.qualified} "${name}" already exists`, detailsOf(served, name));
}

/** The error for a taken name when the request has `generateName`, even if it also has a name. */
export function generatedNameTaken(served: ResourceName, name: string): ApiError {
  const message = `${served.qualified} "${name}" already exists, the server was not able to generate a unique name for the object`;
  return new ApiError(
    409,
    'AlreadyExists',
    message,
    { ...detailsOf(served, name), retryAfterSeconds: 1 },
    { 'retry-after': '1' },
  );
}

export function conflict(served: ResourceName, name: string, cause: string): ApiError {
  return new ApiError(
    409,
    'Conflict',
    `Operation cannot be fulfilled on ${served.qualified} "${name}": ${cause}`,
    detailsOf(served, name),
  );
}

export const modifiedMessage =
  'the object has been modified; please apply your changes to the latest version and try again';

export function forbiddenRequest(
  served: ResourceName,
  name: string,
  cause: string,
  causes?: readonly JsonObject[],
): ApiError {
  const subject = name === '' ? served.qualified : `${served.qualified} "${name}"`;
  return new ApiError(403, 'Forbidden', `${subject} is forbidden: ${cause}`, {
    ...detailsOf(served, name),
    ...(causes === undefined ? {} : { causes }),
  });
}

export function badRequest(message: string): ApiError {
  return new ApiError(400, 'BadRequest', message);
}

/** Every invalid credential gets the same response: the cause is logged and never sent to the client. */
export function unauthorized(cause?: unknown): ApiError {
  return new ApiError(401, 'Unauthorized', 'Unauthorized', undefined, {}, { cause });
}

export function internalError(message: string): ApiError {
  return new ApiError(500, 'InternalError', `Internal error occurred: ${message}`, { causes: [{ message }] });
}

export function unknownResource(): ApiError {
  return new ApiError(404, 'NotFound', 'the server could not find the requested resource', {});
}

export function methodNotAllowed(): ApiError {
  return new ApiError(405, 'MethodNotAllowed', 'the server does not allow this method on the requested resource', {});
}

export function methodNotSupported(served: ResourceName, verb: string): ApiError {
  return new ApiError(
    405,
    'MethodNotAllowed',
    `${verb} is not supported on resources of kind ${JSON.stringify(served.qualified)}`,
    detailsOf(served, ''),
  );
}

export function unsupportedMediaType(accepted: readonly string[]): ApiError {
  return new ApiError(
    415,
    'UnsupportedMediaType',
    `the body of the request was in an unknown format - accepted media types include: ${accepted.join(', ')}`,
  );
}

/** A 500 with a message but no reason, for errors that upstream does not convert. */
export function plainError(message: string): ApiError {
  return new ApiError(500, '', message);
}

/** `retryAfterSeconds` 0: unknown. Clients retry by themselves only when the Retry-After header is present. */
export function tooManyRequests(message: string, retryAfterSeconds: number, causes?: readonly JsonObject[]): ApiError {
  const known = retryAfterSeconds > 0;
  return new ApiError(
    429,
    'TooManyRequests',
    message,
    { ...(causes === undefined ? {} : { causes }), ...(known ? { retryAfterSeconds } : {}) },
    known ? { 'retry-after': String(retryAfterSeconds) } : {},
  );
}

/** Maximum length of a Status message, and of all its causes together. Messages quote client input. */
export const messageLengthMax = 512 * 1024;

/** Truncates a long message in the middle, because the cause often follows the quoted value. */
export function shortMessage(text: string, lengthMax = messageLengthMax): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax / 2)}...${text.slice(-lengthMax / 2)}`;
}

function listedErrors(errors: readonly FieldError[]): readonly FieldError[] {
  const listed: FieldError[] = [];
  let length = 0;
  for (const { reason, field, message } of errors) {
    if (listed.length === fieldErrorsMax || length > messageLengthMax / 2)
      return [
        ...listed,
        { reason: 'FieldValueTooMany', field: '<nil>', message: 'Too many errors: the rest are not listed' },
      ];
    listed.push({ reason, field: shortMessage(field, 4096), message: shortMessage(message, messageLengthMax / 4) });
    length += field.length + message.length;
  }
  return listed;
}

/** A 422 with its causes. `kind` is the kind without its group. */
export function invalidObject(group: string, kind: string, name: string, all: readonly FieldError[]): ApiError {
  const errors = listedErrors(all);
  const texts = errors.map((error) => `${error.field}: ${error.message}`);
  const distinct = [...new Set(texts)];
  const summary = distinct.length === 1 ? (distinct[0] as string) : `[${distinct.join(', ')}]`;
  const details: JsonObject = {
    ...(name === '' ? {} : { name }),
    ...(group === '' ? {} : { group }),
    ...(kind === '' ? {} : { kind }),
    causes: errors.map(({ reason, message, field }) => ({ reason, message, field })),
  };
  return new ApiError(
    422,
    'Invalid',
    `${group === '' ? kind : `${kind}.${group}`} "${name}" is invalid: ${summary}`,
    details,
  );
}

/** A 422 about the options of the request: CreateOptions, ListOptions, ... */
export function invalidOptions(kind: string, errors: readonly FieldError[]): ApiError {
  return invalidObject('meta.k8s.io', kind, '', errors);
}
