import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

const repository = path.resolve(__dirname, '..');

test.each([
  ['without packages', []],
  ['after "make demo", which installs a part of them', ['esbuild']],
])(
  'a checkout %s is built, although npm installs globally',
  (_, present) => {
    const folder = mkdtempSync(path.join(tmpdir(), 'coxswain-prepare-'));
    const checkout = path.join(folder, 'checkout');
    try {
      execFileSync('git', ['clone', '-q', '--depth=1', `file://${repository}`, checkout]);
      for (const name of present) mkdirSync(path.join(checkout, 'node_modules', name), { recursive: true });
      const npm = `#!/bin/sh
echo "$@" > ${folder}/asked
for word; do case $word in --prefix=*) to=\${word#--prefix=}/node_modules ;; esac; done
mkdir -p "$to"; ln -s ${repository}/node_modules/* "$to"; touch "$to/.package-lock.json"
`;
      writeFileSync(path.join(folder, 'npm'), npm, { mode: 0o755 });
      const { MAKELEVEL: _, ...env } = process.env;
      execFileSync(process.execPath, ['deploy/prepare.mjs'], {
        cwd: checkout,
        env: {
          ...env,
          XDG_CACHE_HOME: path.join(folder, 'shared'),
          PATH: `${folder}:${process.env['PATH'] ?? ''}`,
          npm_config_global: 'true',
        },
      });
      expect(readFileSync(path.join(folder, 'asked'), 'utf8')).toContain('--no-global');
      expect(existsSync(path.join(checkout, 'dist/coxswain/start.cjs'))).toBe(true);
      expect(existsSync(path.join(checkout, 'dist/testing.cjs'))).toBe(true);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  },
  120_000,
);
