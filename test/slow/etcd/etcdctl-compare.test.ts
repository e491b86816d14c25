import { spawn } from 'node:child_process';
import { describeWith, hostFeature } from '../../../pkg/base/testing/host-features.ts';
import { eventually } from '../../integration/etcd/test-cluster.ts';
import { differencesOf, environment, normalize, runEtcdctl, type Output } from '../../integration/etcd/etcdctl-run.ts';
import {
  authSteps,
  clusterSteps,
  compactionSteps,
  keyValueSteps,
  leaseSteps,
  transactionSteps,
} from '../../integration/etcd/etcdctl-scenario.ts';
import { TestServer } from '../../integration/etcd/test-servers.ts';
import { tools34, tools35 } from '../../integration/etcd/test-tools.ts';

/**
 * Runs the commands of etcdctl 3.4 and 3.5 against upstream's etcd of the same version and against ours, and compares
 * the outputs and exit codes.
 */
for (const tools of [tools34, tools35])
  describeWith(hostFeature(`etcd ${tools.release}`, tools.present))(
    `etcdctl ${tools.release} has the same output for our etcd as for upstream's`,
    () => {
      let real: TestServer;
      let ours: TestServer;
      const etcdctl = (server: TestServer, args: readonly string[], input?: string): Promise<Output> =>
        runEtcdctl(tools, server, args, input);
      beforeAll(async () => {
        [real, ours] = await Promise.all([
          TestServer.start('real', [], 'http', tools),
          TestServer.start('ours', ['--bcrypt-cost', '6']),
        ]);
      });
      afterAll(async () => {
        await Promise.all([real, ours].map((server) => server?.destroy()));
      });

      test.each([
        ['keys', keyValueSteps],
        ['transactions', transactionSteps],
        ['compaction', compactionSteps],
        ['leases', leaseSteps],
        ['the cluster', clusterSteps],
        ['users and roles', authSteps],
      ] as const)('%s', async (_family, steps) => {
        const differences = await differencesOf(tools, real, ours, steps);
        expect(differences.join('\n\n')).toBe('');
      });

      test.each([['simple'], ['json']] as const)('watches, -w %s', async (format) => {
        const watched = async (server: TestServer): Promise<string> => {
          const seen: string[] = [];
          const prefix = `watched-${format}`;
          for (const value of ['1', '2']) await etcdctl(server, ['put', `${prefix}1`, value]);
          const child = spawn(
            tools.etcdctl,
            ['--endpoints', server.endpoint, 'watch', prefix, '--prefix', '--prev-kv', '-w', format],
            { env: environment, stdio: ['ignore', 'pipe', 'ignore'] },
          );
          child.stdout.on('data', (chunk: Buffer) => seen.push(chunk.toString()));
          // The watch has started when it delivers an event.
          await eventually(async () => {
            await etcdctl(server, ['put', `${prefix}0`, 'begin']);
            if (seen.length === 0) throw new Error('nothing seen yet');
          });
          for (const args of [
            ['put', `${prefix}1`, '3'],
            ['put', `${prefix}2`, 'new'],
            ['del', prefix, '--prefix'],
            ['put', `${prefix}1`, 'end'],
          ])
            await etcdctl(server, args);
          await eventually(async () => {
            if (!seen.join('').includes(format === 'json' ? 'ZW5k' : 'end')) throw new Error('the end is not seen yet');
          });
          child.kill();
          const from = seen
            .join('')
            .lastIndexOf(
              format === 'json' ? Buffer.from(`${prefix}1`).toString('base64').slice(0, 16) : `${prefix}1\n2`,
            );
          return normalize(
            format === 'json' ? String(seen.join('').includes('"prev_kv"')) : seen.join('').slice(Math.max(0, from)),
            server,
          ).replace(/_revision":\d+/g, '_revision');
        };
        const [expected, actual] = await Promise.all([watched(real), watched(ours)]);
        expect(actual).toBe(expected);
      });

      test('make-mirror copies the keys', async () => {
        const copies = await Promise.all(
          [real, ours].map(async (server) => {
            for (const key of ['m/1', 'm/2']) await etcdctl(server, ['put', key, `of ${key}`]);
            const child = spawn(
              tools.etcdctl,
              ['--endpoints', server.endpoint, 'make-mirror', '--prefix=m/', '--dest-prefix=copy/', server.endpoint],
              { env: environment, stdio: 'ignore' },
            );
            const copy = await eventually(async () => {
              const { stdout } = await etcdctl(server, ['get', '--prefix', 'copy/']);
              if (!stdout.toString().includes('of m/2')) throw new Error('not mirrored yet');
              return stdout.toString();
            });
            child.kill();
            return copy;
          }),
        );
        expect(copies[1]).toBe(copies[0]);
      });

      test('elections', async () => {
        const printed = await Promise.all(
          [real, ours].map(async (server) => {
            const leader = spawn(tools.etcdctl, ['--endpoints', server.endpoint, 'elect', 'e', 'me'], {
              env: environment,
              stdio: ['ignore', 'pipe', 'ignore'],
            });
            // If it is interrupted before it learns that it leads, its key stays until the lease expires.
            const knows = new Promise((resolve) => {
              leader.stdout.once('data', resolve);
            });
            const observed = await eventually(async () => {
              const { stdout } = await etcdctl(server, ['get', '--prefix', 'e/', '--print-value-only']);
              if (!stdout.toString().includes('me')) throw new Error('no leader yet');
              return stdout.toString();
            });
            await knows;
            leader.kill('SIGINT');
            const gone = await eventually(async () => {
              const { stdout } = await etcdctl(server, ['get', '--prefix', 'e/']);
              if (stdout.length > 0) throw new Error('still leads');
              return stdout.toString();
            });
            return `${observed}/${gone}`;
          }),
        );
        expect(printed[1]).toBe(printed[0]);
      });
    },
  );
