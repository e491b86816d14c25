/** Turns the marked copies of a build's graph into what upstream's frontend makes of `COPY --parents`. */
import path from 'node:path';
import { digestOf } from '../../images/oci/oci.ts';
import { markedSources, parentsMarker, pivot, withoutMarker } from '../dockerfile/copy-parents.ts';
import { decodeFrontendMessage, encodeFrontendMessage } from './messages.ts';
import type { BuildGraph, CopyAction, FileAction, OperationMetadata } from './messages.ts';

const stepNameKey = 'llb.customname';
const none = -1;

const components = (file: string): readonly string[] => path.posix.join('/', file).split('/').filter(Boolean);

/** The action's own path is normalized, so only `source` still shows where the directories to keep begin. */
function copyWithParents(copy: CopyAction, source: string | undefined): CopyAction {
  const excludePatterns = copy.excludePatterns?.filter((pattern) => !pattern.startsWith(parentsMarker)) ?? [];
  // Heredocs come after all paths.
  if (source === undefined) {
    return { ...copy, excludePatterns };
  }
  const rootDepth = source.includes(pivot) ? components(source.slice(0, source.indexOf(pivot))).length : 0;
  const names = components(copy.src);
  const src = `/${names.slice(0, rootDepth).join('/')}`;
  const pattern = names.slice(rootDepth).join('/');
  const includePatterns = pattern === '' ? [] : [pattern];
  // Only a link in the place of the root must be followed. BuildKit would also reject a source that is a dangling link.
  return { ...copy, src, followSymlink: rootDepth > 0, includePatterns, excludePatterns };
}

/**
 * A pattern that matches nothing is no error. So each source without a wildcard is also copied to a scratch directory,
 * without its contents, and from there by its name. A last action copies nothing from those results, because BuildKit
 * skips the actions that the output does not need.
 */
function withExistenceChecks(copies: readonly FileAction[], inputCount: number): readonly FileAction[] {
  const actions = copies.map((action) => ({ ...action, output: none }));
  const lastResult = (): number => inputCount + actions.length - 1;
  const append = (input: number, secondaryInput: number, copy: CopyAction, output = none): number => {
    actions.push({ input, secondaryInput, output, copy: { mode: none, timestamp: none, ...copy } });
    return lastResult();
  };
  const copied = lastResult();
  let checked = none;
  for (const [index, { secondaryInput, copy }] of copies.entries()) {
    const [pattern] = copy.includePatterns ?? [];
    if (pattern === undefined || /[*?[\\]/.test(copy.src + pattern)) {
      continue;
    }
    const matched = append(none, secondaryInput, {
      src: copy.src,
      dest: copy.src,
      followSymlink: copy.followSymlink === true,
      dirCopyContents: true,
      createDestPath: true,
      includePatterns: [pattern],
      excludePatterns: [`${pattern}/*`],
    });
    checked = append(checked, matched, { src: path.posix.join(copy.src, pattern), dest: `/${index}` });
  }
  if (checked === none) {
    return copies;
  }
  append(copied, checked, { src: '/nothing*', dest: '/', allowWildcard: true, allowEmptyWildcard: true }, 0);
  return actions;
}

function rewriteOperation(bytes: Buffer, stepName: string | undefined): Buffer {
  const sources = stepName === undefined ? undefined : markedSources(stepName);
  // With --link, the operation that merges the copy has that name too.
  if (sources === undefined || !bytes.includes(parentsMarker)) {
    return bytes;
  }
  const { file, ...otherFields } = decodeFrontendMessage('Operation', bytes);
  const copies = file.actions.map((action, index) => ({
    ...action,
    copy: copyWithParents(action.copy, sources[index]),
  }));
  const actions = withExistenceChecks(copies, otherFields.inputs.length);
  // BuildKit finds the line of a failed step by the digest of its own encoding, which has the actions last.
  const parts = [otherFields, { file: { actions } }];
  return Buffer.concat(parts.map((part) => encodeFrontendMessage('Operation', part)));
}

function withOriginalName(metadata: OperationMetadata): OperationMetadata {
  const { description, progressGroup } = metadata;
  return {
    ...metadata,
    description: Object.fromEntries(Object.entries(description).map(([key, text]) => [key, withoutMarker(text)])),
    progressGroup: progressGroup && { ...progressGroup, name: withoutMarker(progressGroup.name) },
  };
}

/** All digests have the same length, so the message needs no decoding. */
function replaceDigests(message: Uint8Array, newDigests: ReadonlyMap<string, string>): Buffer {
  const text = Buffer.from(message).toString('latin1');
  const replaced = text.replace(/sha256:[0-9a-f]{64}/g, (digest) => newDigests.get(digest) ?? digest);
  return Buffer.from(replaced, 'latin1');
}

export function keepParents(graph: BuildGraph): BuildGraph {
  const newDigests = new Map<string, string>();
  const operations: Buffer[] = [];
  const metadata: Record<string, OperationMetadata> = {};
  for (const original of graph.operations) {
    const details = graph.metadata[digestOf(original)];
    const operation = rewriteOperation(replaceDigests(original, newDigests), details?.description[stepNameKey]);
    const digest = digestOf(operation);
    newDigests.set(digestOf(original), digest);
    operations.push(operation);
    if (details !== undefined) {
      metadata[digest] = withOriginalName(details);
    }
  }
  return { operations, metadata, sourceMap: replaceDigests(graph.sourceMap, newDigests) };
}
