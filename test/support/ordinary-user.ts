import { chmodSync, cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { buildEntries } from '../../pkg/cluster/host/rootfs.ts';
import { checkResult, mustRun, runCommand } from '../../pkg/cluster/host/run-command.ts';
import { packedArchive } from './packed-archive.ts';
import { repository } from './checkout.ts';

const simulate = path.join(repository, 'test/platforms/hosts/simulate.sh');
const checkoutCache = path.join(repository, '.coxswain/cache');

/** The variables with which this host reaches package mirrors. */
const networkVariables = Object.entries(process.env)
  .filter(([name]) =>
    /^((https?|no)_proxy|DEBIAN_(MIRROR|SECURITY_MIRROR|ARCHIVE|SNAPSHOT)|SSL_CERT_FILE)$/i.test(name),
  )
  .map(([name, value]) => `${name}=${value}`);

async function copyBuild(source: string, target: string): Promise<void> {
  const entries = (await buildEntries(source, 'portable')).map((name) => path.join(source, name));
  await mustRun('cp', ['-a', '--no-preserve=ownership', '--reflink=auto', ...entries, target]);
}

/** A user without root, and with an empty home directory. Under root, it is a simulated user with subordinate IDs. */
export class OrdinaryUser {
  // /tmp can be too small, or unable to hold an overlay.
  readonly home = mkdtempSync('/var/tmp/coxswain-smoke-');
  /** Where this user can read the repository. */
  readonly checkout: string;
  readonly #isSimulated: boolean;
  readonly #simulatedUid: number;
  constructor({ isSimulated = process.getuid?.() === 0, simulatedUid = 4321 } = {}) {
    this.#isSimulated = isSimulated;
    this.#simulatedUid = simulatedUid;
    this.checkout = isSimulated ? path.join(this.home, 'package') : repository;
  }

  /** Returns the command line that runs a command as this user. */
  command(command: readonly string[]): readonly [program: string, ...args: string[]] {
    const { home } = this;
    const variables = [`HOME=${home}`, `XDG_STATE_HOME=${home}/state`, `XDG_CACHE_HOME=${home}/cache`];
    const words = ['env', ...variables, ...networkVariables, ...command] as const;
    if (!this.#isSimulated) return words;
    // The images are built from downloads, so the user has the host's network. The cluster is offline.
    const settings = ['KEEP_NETWORK=1', `SIMULATED_UID=${this.#simulatedUid}`];
    return ['env', ...settings, simulate, home, 'user subordinate-ids', ...words];
  }

  /** Returns the command's output. Rejects if it fails. */
  async run(command: readonly string[], input = ''): Promise<string> {
    const [program, ...args] = this.command(command);
    return checkResult(command, await runCommand(program, args, { input }));
  }

  /** Runs shell commands in the home directory, with the installed command on the PATH. */
  type(script: string): Promise<string> {
    return this.run(['sh', '-ec', `PATH=${this.home}/.local/bin:$PATH; cd; ${script}`]);
  }

  /** Packs this checkout, and installs the archive with npm. Returns the path of the command. */
  async install(): Promise<string> {
    const { home } = this;
    chmodSync(home, 0o755);
    const archive = path.join(home, 'coxswain.tgz');
    cpSync(await packedArchive(), archive);
    if (this.#isSimulated) await mustRun(path.join(repository, 'test/support/copy-node.sh'), [`${home}/node`]);
    const npm = this.#isSimulated ? `${home}/node/bin/npm` : 'npm';
    const flags = ['--global', `--prefix=${home}/.local`, '--offline', '--no-audit', '--no-fund'];
    await this.run([npm, 'install', ...flags, archive]);
    return `${home}/.local/bin/coxswain`;
  }

  /** Copies the nodes that this user has built to the checkout, unless it has some, so that a run builds them once. */
  async shareBuild(): Promise<void> {
    if (existsSync(checkoutCache)) return;
    // Other stages may read the target at any time.
    const partial = mkdtempSync(path.join(repository, '.cache/nodes-'));
    chmodSync(partial, 0o755);
    await copyBuild(path.join(this.home, 'cache/coxswain/images'), partial);
    mkdirSync(path.dirname(checkoutCache), { recursive: true });
    renameSync(partial, checkoutCache);
  }

  /** Gives the user the nodes of a checkout, if it has some. They would take minutes to build again. */
  async takeBuild(source = checkoutCache): Promise<void> {
    if (!existsSync(source)) return;
    const cache = path.join(this.home, 'cache');
    const images = path.join(cache, 'coxswain/images');
    mkdirSync(images, { recursive: true, mode: 0o700 });
    await copyBuild(source, images);
    const owner = (await this.run(['sh', '-c', 'echo "$(id -u):$(id -g)"'])).trim();
    await mustRun('chown', ['-hR', owner, cache]);
  }

  remove(): void {
    rmSync(this.home, { recursive: true, force: true });
  }
}
