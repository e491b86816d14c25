/**
 * Groups below k8s.io and kubernetes.io belong to the Kubernetes community. A CRD in one of them must state whether its
 * API was reviewed.
 */
import type { JsonObject } from '../../../base/json.ts';
import { type FieldError, at } from '../../behavior.ts';
import { invalid, required } from '../../field-errors.ts';
import { quoteAsGo } from '../../text.ts';

export const approvalAnnotation = 'api-approved.kubernetes.io';

export function isProtectedGroup(group: string): boolean {
  return ['k8s.io', 'kubernetes.io'].some((domain) => group === domain || group.endsWith(`.${domain}`));
}

export interface Approval {
  /**
   * `approved`: the annotation has a URL. `bypassed`: it begins with "unapproved". `invalid`: it is neither. `missing`:
   * there is none.
   */
  readonly state: 'approved' | 'bypassed' | 'invalid' | 'missing';
  readonly reason: string;
}

const mustHave = `protected groups must have approval annotation ${quoteAsGo(approvalAnnotation)}`;
const see = 'see https://github.com/kubernetes/enhancements/pull/1111';

export function approvalOf(definition: JsonObject): Approval {
  const value = at(definition, 'metadata', 'annotations', approvalAnnotation);
  const text = typeof value === 'string' ? value : '';
  if (text === '') return { state: 'missing', reason: `${mustHave}, ${see}` };
  if (text.startsWith('unapproved')) return { state: 'bypassed', reason: `not approved: ${quoteAsGo(text)}` };
  if (/^[A-Za-z][A-Za-z0-9+.-]*:\/\/[^/\s]+/.test(text)) return { state: 'approved', reason: `approved in ${text}` };
  return { state: 'invalid', reason: `${mustHave} with either a URL or a reason starting with "unapproved", ${see}` };
}

/** Returns the approval errors of a CRD. An update may keep an invalid state. */
export function approvalErrors(definition: JsonObject, old: JsonObject | undefined): readonly FieldError[] {
  const group = at(definition, 'spec', 'group');
  if (typeof group !== 'string' || !isProtectedGroup(group)) return [];
  const { state, reason } = approvalOf(definition);
  if (old !== undefined && approvalOf(old).state === state) return [];
  const field = `metadata.annotations[${approvalAnnotation}]`;
  if (state === 'invalid')
    return [invalid(field, at(definition, 'metadata', 'annotations', approvalAnnotation), reason)];
  return state === 'missing' ? [required(field, reason)] : [];
}
