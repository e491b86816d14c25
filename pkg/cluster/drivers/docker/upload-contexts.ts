/** The docker driver builds in the cluster's container, which may share no files with the host. */
import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { create, type WriteEntry } from 'tar';
import { attempt } from '../../../base/errors.ts';
import type { ClusterContainer } from './cluster-container.ts';
import { execCommand } from './container-exec.ts';
import { archiveOf } from './container-files.ts';
import { checkResult } from '../../host/run-command.ts';
import { scriptCommand } from '../../host/shell-script.ts';
import { cacheFiles, ownedDirectories } from '../../model/state/layout.ts';
import { cacheParts, contextCopyName } from '../../builder/build-cache.ts';
import type { BuildRequest, DirectoryContext, NamedContext } from '../../builder/build-request.ts';
import type { BuildTarget } from '../../builder/build-target.ts';
import { planCopy, type CopiedFile } from '../../builder/context-copy.ts';
import { listContext, unreadableContextError } from '../../builder/context-files.ts';
import { withHostLogins } from '../../builder/registry-logins.ts';

/** Windows has no executable bits, so Docker sets them on all files. */
function markExecutable(entry: WriteEntry): void {
  if (process.platform === 'win32' && entry.mode !== undefined) {
    entry.mode |= 0o111;
  }
}

class ContextUploader {
  /** The directories that it has made in the container. */
  readonly stores: string[] = [];
  readonly #cluster: ClusterContainer;
  readonly #signal: AbortSignal | undefined;
  constructor(cluster: ClusterContainer, signal: AbortSignal | undefined) {
    this.#cluster = cluster;
    this.#signal = signal;
  }

  async run(command: readonly string[], input?: string): Promise<string> {
    return checkResult(command, await execCommand(this.#cluster.container, command, input ? { input } : {}));
  }

  /** Sends the files that have changed since the last build. */
  async upload(context: DirectoryContext): Promise<DirectoryContext> {
    const { container, installationDirectory } = this.#cluster;
    const state = installationDirectory.replace(/[^/]+$/, 'state');
    const cache = [state, ownedDirectories.cache.path.name, cacheFiles.builder.name].join('/');
    const store = [cache, cacheParts.uploads, randomBytes(6).toString('hex')].join('/');
    const directory = `${store}/files`;
    const files = await listContext(context, { signal: this.#signal });
    this.stores.push(store);
    const indexText = await this.run(scriptCommand('take-context-copy.sh', [cache, contextCopyName(context), store]));
    const { outdated, missing, index, bytes } = planCopy(
      files,
      attempt(() => JSON.parse(indexText) as CopiedFile[]),
    );
    if (outdated.length > 0) {
      await this.run(['env', `--chdir=${directory}`, 'xargs', '-0', 'rm', '-rf', '--'], outdated.join('\0'));
    }
    if (missing.length > 0) {
      const options = { cwd: context.directory, portable: true, noDirRecurse: true, strict: true };
      // Without the dot, a name that starts with @ would mean an archive.
      const names = missing.map(({ name }) => `./${name}`);
      const archive = Readable.fromWeb(create({ ...options, onWriteEntry: markExecutable }, names));
      const failure = new Promise<never>((_, reject) => {
        archive.on('error', (cause) => reject(unreadableContextError(cause)));
      });
      const abortSignal = this.#signal;
      await Promise.race([failure, container.putArchive(archive, { path: directory, abortSignal })]);
    }
    const indexFile = { target: '/index.json', content: JSON.stringify(index), mode: 0o644 };
    await container.putArchive(archiveOf([indexFile]), { path: store });
    return { ...context, upload: { store, bytes } };
  }
}

/** Copies the contexts of a request into the container, and calls `build` with the request that applies there. */
export async function withUploadedContexts<T>(
  cluster: ClusterContainer,
  request: BuildRequest,
  { progress, signal, env }: Pick<BuildTarget, 'progress' | 'signal' | 'env'>,
  build: (request: BuildRequest) => Promise<T>,
): Promise<T> {
  const uploader = new ContextUploader(cluster, signal);
  try {
    const uploaded = await progress.loggedPhase('context copied', async (detail) => {
      detail('sending changed files');
      const namedContexts: NamedContext[] = [];
      for (const named of request.namedContexts) {
        namedContexts.push('image' in named ? named : { ...named, ...(await uploader.upload(named)) });
      }
      return { ...request, namedContexts, context: await uploader.upload(request.context) };
    });
    return await build(await withHostLogins(uploaded, env));
  } catch (err) {
    // The container may have stopped. A later build removes what is left.
    await uploader.run(['rm', '-rf', '--', ...uploader.stores]).catch(() => undefined);
    throw err;
  }
}
