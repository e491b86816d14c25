/** The events of Gateways and policies. */
import type { Problem } from '../route-source.ts';
import type { CheckedGateway } from './attach-routes.ts';
import type { BackendTlsPolicy } from './types.ts';

/** The keys of such options name their implementation, so they do not close their object. */
function optionProblems(object: Problem['object'], path: string, options: object = {}): readonly Problem[] {
  return Object.keys(options).map((key) => ({
    object,
    reason: 'IgnoredField',
    message: `${path} ${key} is ignored: it is for another controller`,
  }));
}

export function gatewayProblems({ gateway, rejection }: CheckedGateway): readonly Problem[] {
  const { listeners, allowedListeners } = gateway.spec;
  const problems = listeners.flatMap(({ tls }, at) =>
    optionProblems(gateway, `spec.listeners[${at}].tls.options`, tls?.options),
  );
  if ((allowedListeners?.namespaces?.from ?? 'None') !== 'None') {
    const message = 'spec.allowedListeners is ignored: ListenerSets are not served; add their listeners to the Gateway';
    problems.push({ object: gateway, reason: 'IgnoredField', message });
  }
  if (rejection !== undefined) {
    problems.push({ object: gateway, reason: rejection.reason, message: rejection.message ?? '' });
  }
  return problems;
}

export function policyProblems(policy: BackendTlsPolicy): readonly Problem[] {
  return optionProblems(policy, 'spec.options', policy.spec.options);
}
