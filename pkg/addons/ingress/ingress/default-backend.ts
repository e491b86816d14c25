/** The annotations `default-backend` and `custom-http-errors`, which let another Service respond after an error. */
import type { ClusterView } from '../cluster/cluster-view.ts';
import { authHeader } from '../haproxy/lua-script.ts';
import type { Action, Backend } from '../model.ts';
import type { ErrorSettings } from './error-annotations.ts';
import { ruleVariables, type IngressPath } from './locations.ts';
import { resolveBackend, type BackendProblem } from './service-backend.ts';

/** Requests go to the Service's first port. */
export function resolveDefaultBackend(name: string, namespace: string, view: ClusterView): Backend | BackendProblem {
  const number = view.service(namespace, name)?.spec.ports?.[0]?.port;
  return resolveBackend({ service: { name, port: { number } } }, namespace, view);
}

const setHeader = (name: string, value: string): Action => ({ kind: 'set-header', on: 'request', name, value });

/** These tell the default backend which rule has failed, and which format the client wants. */
function errorHeaders(rule: IngressPath): readonly Action[] {
  const { namespace, ingress, service, servicePort } = ruleVariables(rule);
  return [
    { kind: 'format-header', on: 'request', name: 'X-Format', value: [{ field: 'header', name: 'accept' }] },
    setHeader('X-Namespace', namespace),
    setHeader('X-Ingress-Name', ingress),
    setHeader('X-Service-Name', service),
    setHeader('X-Service-Port', servicePort),
  ];
}

/** For a request that goes to the default backend because its own has no endpoint. */
export const unavailableHeaders = (rule: IngressPath): readonly Action[] => [
  setHeader('X-Code', '503'),
  ...errorHeaders(rule),
];

export function errorPages(
  rule: IngressPath,
  settings: ErrorSettings,
  servers: Backend | undefined,
): readonly Action[] {
  const { statuses, intercepts } = settings;
  if (statuses.length === 0) return [];
  const actions: readonly Action[] = [
    ...errorHeaders(rule),
    { kind: 'remove-header', on: 'request', name: authHeader },
    { kind: 'format-header', on: 'request', name: 'X-Original-URI', value: [{ variable: 'uri' }] },
    { kind: 'set-path', value: '/' },
  ];
  return [{ kind: 'error-pages', statuses, intercepts, backend: servers && { ...servers, protocol: 'http', actions } }];
}
