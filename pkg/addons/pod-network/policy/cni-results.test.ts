import { rmSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { silentLogger } from '../../../base/log.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { until } from '../../../base/testing/until.ts';
import { CniResults } from './cni-results.ts';

test('a pod keeps its address while its result cannot be read, and loses it with the file', async () => {
  const directory = temporaryDirectory('results-');
  const file = path.join(directory, 'multus-cni-network-1-eth0');
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) };
  const results = new CniResults(directory, logger);
  const stop = new AbortController();
  const addresses = (): string =>
    results
      .list()
      .flatMap((each) => each.addresses)
      .join();
  writeFileSync(
    file,
    JSON.stringify({ cniArgs: [['K8S_POD_NAME', 'web']], result: { ips: [{ address: '10.0.0.2/24' }] } }),
  );
  const running = results.run(stop.signal);
  await until('the address', () => addresses() === '10.0.0.2');
  rmSync(file);
  symlinkSync(file, file);
  await until('the warning', () => warnings.includes('cannot read a CNI result'));
  expect(addresses()).toBe('10.0.0.2');
  rmSync(file);
  await until('no address', () => addresses() === '');
  stop.abort();
  await running;
});

test('a result from before a reboot gives no address, and a refresh needs no watch', async () => {
  const directory = temporaryDirectory('results-');
  const write = (name: string, interfaces: readonly object[]): void => {
    const result = { ips: [{ address: '10.0.0.2/24' }], interfaces };
    writeFileSync(path.join(directory, `${name}-eth0`), JSON.stringify({ cniArgs: [['K8S_POD_NAME', name]], result }));
  };
  write('former', [{ name: 'vethgone' }]);
  write('web', []);
  const results = new CniResults(directory, silentLogger);
  await results.refresh();
  expect(results.list()).toMatchObject([{ key: '/web' }]);
  rmSync(path.join(directory, 'web-eth0'));
  await results.refresh();
  expect(results.list()).toEqual([]);
});
