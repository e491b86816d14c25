/** Each entry has both answers in full, so it can excuse no other answer. */
import type { Answer } from './cases/case.ts';

export interface DifferingAnswers {
  readonly name: string;
  readonly upstream: Answer | undefined;
  readonly coxswain: Answer;
}

const badRequest = (message: string): Answer => ({ status: 400, reason: 'BadRequest', message });
const invalid = (message: string): Answer => ({ status: 422, reason: 'Invalid', message });
const unreachable = (cause: string): Answer => ({
  status: 503,
  reason: 'ServiceUnavailable',
  message: `error trying to reach service: ${cause}`,
});

const answersByReason: Readonly<Record<string, readonly DifferingAnswers[]>> = {
  'A proxy rejects a port that cannot exist, instead of trying to connect to it.': [
    {
      name: 'GET pods/running:0/proxy/healthz',
      upstream: unreachable('dial tcp IP:0: connect: connection refused'),
      coxswain: badRequest('invalid port 0'),
    },
    {
      name: 'GET pods/running:65536/proxy/healthz',
      upstream: unreachable('dial tcp: address 65536: invalid port'),
      coxswain: badRequest('invalid port 65536'),
    },
  ],
  'An empty namespace or name is reported before the other mistakes of a request.': [
    {
      name: 'POST /api/v1/namespaces//pods/running/exec',
      upstream: badRequest('dryRun is not supported'),
      coxswain: badRequest('Namespace parameter required.'),
    },
    {
      name: 'POST pods//exec',
      upstream: badRequest('dryRun is not supported'),
      coxswain: badRequest('name must be provided'),
    },
    {
      name: 'PUT /api/v1/namespaces//pods/running/status',
      upstream: badRequest('the name of the object (fixture) does not match the name on the URL (running)'),
      coxswain: badRequest('Namespace parameter required.'),
    },
    {
      name: 'PUT /apis/apps/v1/namespaces//deployments/a/scale',
      upstream: badRequest('the name of the object (fixture) does not match the name on the URL (a)'),
      coxswain: badRequest('Namespace parameter required.'),
    },
    {
      name: 'POST /apis/apps/v1/namespaces//deployments',
      upstream: invalid(
        'Deployment.apps "fixture" is invalid: [metadata.namespace: Required value, spec.selector: Required value, ' +
          'spec.template.metadata.labels: Invalid value: null: `selector` does not match template `labels`, ' +
          'spec.template.spec.containers: Required value]',
      ),
      coxswain: invalid('Deployment.apps "fixture" is invalid: metadata.namespace: Required value'),
    },
  ],
};

export const knownDifferences: readonly DifferingAnswers[] = Object.values(answersByReason).flat();
