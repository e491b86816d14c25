import { existsSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { kubeconfig, kubectl, repository, tryKubectl } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

const program = path.join(repository, '.cache/clients/helm');

/**
 * helm 4 with the chart that `helm create` generates, and running pods, which `test/integration/clients` cannot test
 * without nodes.
 */
(existsSync(program) ? describe : describe.skip)('helm, with running pods', () => {
  let directory = '';
  beforeAll(() => {
    directory = temporaryDirectory('coxswain-helm-');
  });
  afterAll(async () => {
    await tryKubectl(['delete', 'namespace', 'shop', '--ignore-not-found', '--wait=false']);
  });

  const helm = async (...args: readonly string[]): Promise<string> => {
    const env = {
      KUBECONFIG: kubeconfig,
      HELM_CACHE_HOME: `${directory}/cache`,
      HELM_CONFIG_HOME: `${directory}/config`,
      HELM_DATA_HOME: `${directory}/data`,
    };
    const { code, stdout, stderr } = await runCommand(program, args, { env });
    expect({ args: args.join(' '), code, stderr: code === 0 ? '' : stderr }).toEqual({
      args: args.join(' '),
      code: 0,
      stderr: '',
    });
    return stdout;
  };

  test('install and wait, test, upgrade, rollback, uninstall', async () => {
    const chart = path.join(directory, 'demo');
    await helm('create', chart);
    expect(
      await helm('install', 'demo', chart, '-n', 'shop', '--create-namespace', '--wait', '--timeout', '120s'),
    ).toContain('STATUS: deployed');
    expect(await helm('test', 'demo', '-n', 'shop', '--timeout', '120s')).toMatch(/Phase: +Succeeded/);
    await helm('upgrade', 'demo', chart, '-n', 'shop', '--set', 'replicaCount=2', '--wait', '--timeout', '120s');
    expect(await kubectl('get', 'deploy', 'demo', '-n', 'shop', '-o', 'jsonpath={.status.readyReplicas}')).toBe('2');
    await helm('rollback', 'demo', '1', '-n', 'shop', '--wait', '--timeout', '120s');
    expect(await kubectl('get', 'deploy', 'demo', '-n', 'shop', '-o', 'jsonpath={.spec.replicas}')).toBe('1');
    await helm('uninstall', 'demo', '-n', 'shop', '--wait', '--timeout', '120s');
    expect(await kubectl('get', 'deploy,svc', '-n', 'shop', '-o', 'name')).toBe('');
  });
});
