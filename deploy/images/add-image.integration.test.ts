import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

test('a layer that is there already keeps its content when another one is added behind it', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'add-image-'));
  const [base, app, config] = ['base.tar', 'app', 'config.json'].map((name) => path.join(folder, name)) as [
    string,
    string,
    string,
  ];
  try {
    writeFileSync(config, '{}');
    writeFileSync(base, 'the base, which is linked and not copied');
    mkdirSync(app);
    for (const content of ['first build', 'second build']) {
      writeFileSync(path.join(app, 'program'), content);
      const args = [path.join(folder, 'layout'), config, base, app, '--', 'docker.io/library/app:1'];
      expect(spawnSync(path.join(__dirname, 'add-image.sh'), args, { encoding: 'utf8' }).stderr).toBe('');
    }
    expect(readFileSync(base, 'utf8')).toBe('the base, which is linked and not copied');
  } finally {
    rmSync(folder, { recursive: true });
  }
});
