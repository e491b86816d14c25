// npm runs this after "npm ci", before it packs this checkout, and when another project installs it.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';

const { INIT_CWD, npm_command: command, npm_execpath: npm } = process.env;
const hasCompiler = existsSync('node_modules/@typescript/native');

if (!hasCompiler && command !== 'pack' && INIT_CWD === process.cwd() && existsSync('node_modules/esbuild')) {
  // "npm ci --omit=dev" in this checkout.
  await (await import('./build-commands.mjs')).buildCommands();
} else {
  // npm installs no dependencies into a directory that another project installs. Under "npm install -g", the npm that
  // is started here would inherit the global setting.
  const flags = ['--include=dev', '--ignore-scripts', '--no-global', '--location=project', `--prefix=${process.cwd()}`];
  if (!hasCompiler) execFileSync(process.execPath, [npm, 'ci', ...flags], { stdio: ['ignore', 2, 2] });
  await import('./build.mjs');
  await import('../package/pack-programs.mjs');
}
