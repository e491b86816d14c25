// npm runs this after "npm ci", before it packs or publishes this checkout, and when another project installs it.
import { execFileSync } from 'node:child_process';
import { closeSync, constants, existsSync, openSync, readFileSync, realpathSync, writeSync } from 'node:fs';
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

/** npm hides the output of this script when another project installs the checkout, so this writes to the terminal. */
function report(step) {
  try {
    const terminal = openSync('/dev/tty', constants.O_WRONLY);
    writeSync(terminal, `\rcoxswain: ${step}\n`);
    closeSync(terminal);
  } catch {
    // There is no terminal.
  }
}

/** Whether a stamp in dist has the hash of the current sources. An archive is always built anew. */
async function isBuilt(stamp) {
  if (isPacking || !existsSync(stamp)) return false;
  return readFileSync(stamp, 'utf8').trim() === (await import('./release.mjs')).release();
}

/** npm installs no dependencies into a directory that another project installs. */
function installTools(keepsPackages) {
  report('installing the build tools');
  // The npm that is started here inherits the settings of the outer one, such as --global and --dry-run.
  const overrides = ['--no-global', '--no-dry-run', '--location=project', `--prefix=${process.cwd()}`];
  const flags = ['--include=dev', '--ignore-scripts', ...overrides, '--no-save', '--no-audit'];
  execFileSync(process.execPath, [npm, keepsPackages ? 'install' : 'ci', ...flags], { stdio: ['ignore', 2, 2] });
}

/** Reuses what "make" or an earlier installation has built. A global command may be a link to those files. */
async function buildPackage() {
  const hasPrograms = await isBuilt('dist/.release');
  const isComplete = hasPrograms && (await isBuilt('dist/testing/.release'));
  if (!isComplete) {
    if (!hasCompiler) installTools(hasPrograms);
    report(hasPrograms ? 'building the library' : 'building the commands and the library');
    const part = hasPrograms ? ['library'] : [];
    execFileSync(process.execPath, ['deploy/build/build.mjs', ...part], { stdio: 'inherit' });
  }
  // Each build removes its compressed file.
  if (isComplete && existsSync('dist/programs.br') && existsSync('dist/testing/library.br')) return;
  report('compressing the package');
  await import('../package/pack-programs.mjs');
}

if (isLinkedTemporaryClone()) {
  console.error('error: npm cannot install a Git URL globally as a link. Repeat the command with --install-links.');
  process.exit(1);
}

if (!hasCompiler && !isPacking && INIT_CWD === process.cwd() && existsSync('node_modules/esbuild')) {
  // "npm ci --omit=dev" in this checkout.
  await (await import('./build-commands.mjs')).buildCommands();
} else {
  await buildPackage();
}
