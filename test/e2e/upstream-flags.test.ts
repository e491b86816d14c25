import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { componentNames } from '../../pkg/cluster/model/config/component-settings.ts';
import { flagDifferences, flagsInHelp } from '../support/upstream-flags.ts';
import { flagTables } from '../../pkg/cluster/component-flags/check-components.ts';

describe.each(componentNames.filter((name) => name !== 'etcd'))('%s', (name) => {
  const variable = `${name.toUpperCase().replaceAll('-', '_')}_BIN`;
  const binary = process.env[variable] ?? path.resolve(__dirname, '../../.cache/clients', name);
  (existsSync(binary) ? test : test.skip)("has every flag in the --help of upstream's binary", () => {
    const upstream = flagsInHelp(spawnSync(binary, ['--help'], { encoding: 'utf8' }).stdout);
    expect(upstream.length).toBeGreaterThan(50);
    expect(flagDifferences(flagTables[name].rows, upstream)).toEqual([]);
  });
});
