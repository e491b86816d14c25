/** Finds the rules of a route that the proxy cannot serve as they are written. */
import { rejectionText, type Closure } from '../closures.ts';
import { isPattern } from '../haproxy/patterns.ts';
import { hasBackoff, retryError } from './attempts.ts';
import type { Finding } from './conditions.ts';
import { grpcRouteSchema, httpRouteSchema, portRouteSchema, tlsRouteSchema } from './crds/route-schemas.ts';
import type { AnyRoute, HttpMatch, RouteRule } from './types.ts';
import { unknownFields, unsupportedText } from './unknown-fields.ts';

export interface RouteErrors {
  /** The error of a field outside the rules, or of the whole route. It closes every rule. */
  readonly route: string | undefined;
  /** The error of each rule, by position. */
  readonly rules: readonly (string | undefined)[];
}

/** The API server rejects a status with a much longer message. */
const messageLengthMax = 4096;

const schemas = new Map([
  ['HTTPRoute', httpRouteSchema],
  ['GRPCRoute', grpcRouteSchema],
  ['TLSRoute', tlsRouteSchema],
]);

/** Returns the first of a match's regular expressions that is invalid. */
export function invalidPattern({ path, headers = [], queryParams = [] }: HttpMatch): string | undefined {
  return [path, ...headers, ...queryParams]
    .flatMap((part) => (part?.type === 'RegularExpression' ? [part.value ?? '/'] : []))
    .find((pattern) => !isPattern(pattern));
}

function ruleError(rule: RouteRule, at: number, unknown: readonly string[]): string | undefined {
  const path = `spec.rules[${at}]`;
  const fields = unknown.filter((field) => field.startsWith(path));
  if (fields.length > 0) return unsupportedText(fields);
  const pattern = rule.matches?.map(invalidPattern).find((text) => text !== undefined);
  if (pattern !== undefined) return `${path}.matches has "${pattern}", which is not a regular expression`;
  const error = retryError(rule);
  return error && `${path}.${error}`;
}

export function routeErrors({ resource, object, rules }: AnyRoute, closure: Closure | undefined): RouteErrors {
  const unknown = unknownFields(object.spec, schemas.get(resource.kind) ?? portRouteSchema);
  const ofRoute = [
    ...unknown.filter((field) => !field.startsWith('spec.rules[')),
    ...rules.flatMap((rule, at) => (hasBackoff(rule) ? [`spec.rules[${at}].retry.backoff`] : [])),
  ];
  const fieldError = ofRoute.length > 0 ? unsupportedText(ofRoute) : undefined;
  return {
    route: closure === undefined ? fieldError : rejectionText(closure),
    rules: rules.map((rule, at) => ruleError(rule, at, unknown)),
  };
}

/** A route without any valid rule is not accepted. The specification prescribes the start of the other message. */
export function errorFinding({ route, rules }: RouteErrors): Finding | undefined {
  const reason = 'UnsupportedValue';
  const errors = rules.filter((error) => error !== undefined);
  const message = (route ?? errors.join('; ')).slice(0, messageLengthMax);
  if (message === '') return undefined;
  if (route !== undefined || errors.length === rules.length)
    return { type: 'Accepted', status: false, reason, message };
  return { type: 'PartiallyInvalid', status: true, reason, message: `Dropped Rule: ${message}` };
}
