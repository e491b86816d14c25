import { describe, expect, test } from '@jest/globals';

import { compile } from '../compile.ts';
import { declareEnvironment } from '../environment.ts';
import {
  type AuthorizationCheck,
  type AuthorizationDecision,
  authorizerType,
  authorizerValue,
  PendingAuthorization,
  requestResourceValue,
  resourceCheckType,
} from './authorizer.ts';

const environment = declareEnvironment({
  variables: { authorizer: authorizerType, 'authorizer.requestResource': resourceCheckType },
});

describe('authorizer', () => {
  test('the builder methods make one authorization check', () => {
    const requested: AuthorizationCheck[] = [];
    const program = compile(
      "authorizer.serviceAccount('ns', 'sa').group('apps').resource('deployments').subresource('scale').namespace('n').name('x').labelSelector('a=b').check('get').allowed()",
      environment,
    );
    const value = program.evaluate({
      authorizer: authorizerValue((question) => {
        requested.push(question);
        return { allowed: true, reason: '' };
      }),
    });
    expect(value).toBe(true);
    expect(requested).toEqual([
      {
        verb: 'get',
        serviceAccount: { namespace: 'ns', name: 'sa' },
        resource: {
          group: 'apps',
          resource: 'deployments',
          subresource: 'scale',
          namespace: 'n',
          name: 'x',
          fieldSelector: '',
          labelSelector: 'a=b',
        },
      },
    ]);
  });

  test.each([
    ["authorizer.path('  ').check('get').allowed()", 'path must not be empty'],
    ["authorizer.group('').resource('').check('get').allowed()", 'resource must not be empty'],
    ["authorizer.serviceAccount('bad.ns', 'a').path('/').check('get').allowed()", 'Invalid service account namespace'],
    ["authorizer.serviceAccount('ns', 'B@d').path('/').check('get').allowed()", 'Invalid service account name'],
  ])('%s fails', (source, message) => {
    expect(
      compile(source, environment).tryEvaluate({ authorizer: authorizerValue(() => ({ allowed: true, reason: '' })) }),
    ).toMatchObject({ kind: 'error', message });
  });

  test('two checks fit the limit of one call, three do not', () => {
    const check = "authorizer.path('/x').check('get').allowed()";
    const bindings = { authorizer: authorizerValue(() => ({ allowed: true, reason: '' })) };
    expect(compile(`${check} && ${check}`, environment).tryEvaluate(bindings, { costLimit: 1_000_000 })).toMatchObject({
      kind: 'value',
      cost: 700_006,
    });
    expect(
      compile(`${check} && ${check} && ${check}`, environment).tryEvaluate(bindings, { costLimit: 1_000_000 }),
    ).toMatchObject({ code: 'cost' });
  });

  test('an evaluation stops at each check without a result, and continues once it has one', () => {
    const known = new Map<string, AuthorizationDecision>();
    const program = compile(
      "authorizer.requestResource.check('update').allowed() && authorizer.path('/a').check('get').reason() == 'no' && authorizer.path('/a').check('get').errored()",
      environment,
    );
    const host = (question: AuthorizationCheck) => known.get(question.path ?? question.resource?.resource ?? '');
    const bindings = {
      authorizer: authorizerValue(host),
      'authorizer.requestResource': requestResourceValue(host, { group: '', resource: 'pods' }),
    };
    expect(() => program.tryEvaluate(bindings)).toThrow(PendingAuthorization);
    known.set('pods', { allowed: true, reason: '' });
    expect(() => program.tryEvaluate(bindings)).toThrow(PendingAuthorization);
    known.set('/a', { allowed: false, reason: 'no', error: 'broken' });
    expect(program.tryEvaluate(bindings)).toMatchObject({ kind: 'value', value: true });
  });
});
