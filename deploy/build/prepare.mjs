// npm runs this after "npm ci", before it packs or publishes this checkout, and when another project installs it.
import { execFileSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';

const { INIT_CWD, npm_command: command, npm_execpath: npm } = process.env;
const hasCompiler = existsSync('node_modules/@typescript/native');
const isPacking = command === 'pack' || command === 'publish';

/** For a global installation from a Git URL, npm links to a temporary clone, and then deletes that clone. */
function isLinkedTemporaryClone() {
  const { _PACOTE_NO_PREPARE_: gitUrls, npm_config_global_prefix: prefix = '' } = process.env;
  const installed = path.join(prefix, process.platform === 'win32' ? '' : 'lib', 'node_modules/coxswain');
  return gitUrls !== undefined && existsSync(installed) && realpathSync(installed) === realpathSync('.');
}

if (isLinkedTemporaryClone()) {
  console.error('error: npm cannot install a Git URL globally as a link. Repeat the command with --install-links.');
  process.exit(1);
}

if (!hasCompiler && !isPacking && INIT_CWD === process.cwd() && existsSync('node_modules/esbuild')) {
  // "npm ci --omit=dev" in this checkout.
  await (await import('./build-commands.mjs')).buildCommands();
} else {
  // npm installs no dependencies into a directory that another project installs. The npm that is started here
  // inherits the settings of the outer one, such as --global and --dry-run.
  const overrides = ['--no-global', '--no-dry-run', '--location=project', `--prefix=${process.cwd()}`];
  const flags = ['--include=dev', '--ignore-scripts', ...overrides];
  if (!hasCompiler) execFileSync(process.execPath, [npm, 'ci', ...flags], { stdio: ['ignore', 2, 2] });
  await import('./build.mjs');
  await import('../package/pack-programs.mjs');
}
