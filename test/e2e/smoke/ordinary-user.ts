import { chmodSync, cpSync, existsSync, mkdirSync, mkdtempSync, realpathSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { findExecutable } from '../../../pkg/cluster/host/find-executable.ts';
import { buildEntries } from '../../../pkg/cluster/host/rootfs.ts';
import { checkResult, mustRun, runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { packedArchive } from '../../support/packed-archive.ts';
import { repository } from '../cluster/cluster.ts';

const simulate = path.join(repository, 'test/platforms/hosts/simulate.sh');

/** The variables with which this host reaches package mirrors. */
const networkVariables = Object.entries(process.env)
  .filter(([name]) => /^((https?|no)_proxy|DEBIAN_(MIRROR|ARCHIVE)|SSL_CERT_FILE)$/i.test(name))
  .map(([name, value]) => `${name}=${value}`);

/** A user without root, and with an empty home directory. Under root, it is a simulated user with subordinate IDs. */
export class OrdinaryUser {
  // /tmp can be too small, or unable to hold an overlay.
  readonly home = mkdtempSync('/var/tmp/coxswain-smoke-');
  /** Where this user can read the repository. */
  readonly checkout = process.getuid?.() === 0 ? path.join(this.home, 'package') : repository;

  /** Returns the command's output. Rejects if it fails. */
  async run(command: readonly string[], input = ''): Promise<string> {
    const { home } = this;
    const variables = [`HOME=${home}`, `XDG_STATE_HOME=${home}/state`, `XDG_CACHE_HOME=${home}/cache`];
    const words = ['env', ...variables, ...networkVariables, ...command];
    // The images are built from downloads, so the user has the host's network. The cluster is offline.
    const [program = '', ...args] =
      process.getuid?.() === 0 ? ['env', 'KEEP_NETWORK=1', simulate, home, 'user subordinate-ids', ...words] : words;
    return checkResult(command, await runCommand(program, args, { input }));
  }

  /** Packs this checkout, and installs the archive with npm. Returns the path of the command. */
  async install(): Promise<string> {
    const { home } = this;
    chmodSync(home, 0o755);
    const archive = path.join(home, 'coxswain.tgz');
    cpSync(await packedArchive(), archive);
    // npm may be in root's home directory.
    const npm = path.join(realpathSync(findExecutable('npm') ?? 'npm'), '../..');
    cpSync(npm, `${home}/npm`, { recursive: true, dereference: true });
    const flags = ['--global', `--prefix=${home}/.local`, '--offline', '--no-audit', '--no-fund'];
    await this.run(['node', `${home}/npm/bin/npm-cli.js`, 'install', ...flags, archive]);
    return `${home}/.local/bin/coxswain`;
  }

  /** Copies the nodes that this user has built to the checkout, unless it has some, so that a run builds them once. */
  async shareBuild(): Promise<void> {
    const target = path.join(repository, '.coxswain/cache');
    if (existsSync(target)) return;
    const source = path.join(this.home, 'cache/coxswain/images');
    const entries = (await buildEntries(source, 'portable')).map((name) => path.join(source, name));
    // Other stages may read the target at any time.
    const partial = mkdtempSync(path.join(repository, '.cache/nodes-'));
    chmodSync(partial, 0o755);
    await mustRun('cp', ['-a', '--no-preserve=ownership', '--reflink=auto', ...entries, partial]);
    mkdirSync(path.dirname(target), { recursive: true });
    renameSync(partial, target);
  }

  remove(): void {
    rmSync(this.home, { recursive: true, force: true });
  }
}
