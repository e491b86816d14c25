import { type Removal, removalAnnotation, removalsOf } from '../../api/claim-folders.ts';
import { copiesOf, copyAnnotation, copyText, type FolderCopy } from '../../api/folder-copies.ts';
import type { ApiClient } from '../../client/api-client.ts';
import type { Informer } from '../../client/informer.ts';
import { nodes } from '../../client/resources.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import { hostnameLabel } from './folder-volume.ts';

/** What a node is asked to do with one folder, and what it answered. */
export interface FolderWork {
  readonly copy: FolderCopy | undefined;
  readonly removal: Removal | undefined;
}

/** Asks the kubelets to copy and remove folders, by annotations of their Nodes. */
export class FolderRequests {
  readonly #client: ApiClient;
  readonly #nodes: Informer<Node>;
  constructor(client: ApiClient, informer: Informer<Node>) {
    this.#client = client;
    this.#nodes = informer;
  }

  nodeOf(hostname: string | undefined): Node | undefined {
    return this.#nodes.list().find(({ metadata }) => metadata.labels?.[hostnameLabel] === hostname);
  }

  /** Returns the nodes that were asked for anything about the folder. */
  nodesWith(directory: string): readonly Node[] {
    return this.#nodes.list().filter((node) => {
      const { copy, removal } = workOn(node, directory);
      return copy !== undefined || removal !== undefined;
    });
  }

  async copy(node: Node, source: string, target: string, signal: AbortSignal): Promise<void> {
    await this.#annotate(
      node,
      { [copyAnnotation(target)]: copyText({ source, state: { kind: 'requested' } }) },
      signal,
    );
  }

  /** Ends a copy that is being made. */
  async remove(node: Node, directory: string, signal: AbortSignal): Promise<void> {
    await this.#annotate(
      node,
      { [removalAnnotation(directory)]: 'requested', [copyAnnotation(directory)]: null },
      signal,
    );
  }

  /** Forgets what was asked and answered. */
  async clear(node: Node, directory: string, signal: AbortSignal): Promise<void> {
    await this.#annotate(node, { [removalAnnotation(directory)]: null, [copyAnnotation(directory)]: null }, signal);
  }

  async #annotate(
    node: Node,
    annotations: Readonly<Record<string, string | null>>,
    signal: AbortSignal,
  ): Promise<void> {
    const key = { name: node.metadata.name ?? '' };
    await this.#client.patch(nodes, key, { type: 'merge', body: { metadata: { annotations } } }, { signal });
  }

  /** Calls `changed` with each folder about which a node was asked something or answered. */
  watch(changed: (directory: string) => void): void {
    this.#nodes.onChange(({ object, previous }) => {
      const [before, now] = [previous?.metadata.annotations, object.metadata.annotations];
      const directories = [before, now].flatMap((each) => [...removalsOf(each).keys(), ...copiesOf(each).keys()]);
      const differs = (annotation: string): boolean => before?.[annotation] !== now?.[annotation];
      for (const directory of new Set(directories))
        if (differs(removalAnnotation(directory)) || differs(copyAnnotation(directory))) changed(directory);
    });
  }
}

export function workOn({ metadata }: Node, directory: string): FolderWork {
  return {
    copy: copiesOf(metadata.annotations).get(directory),
    removal: removalsOf(metadata.annotations).get(directory),
  };
}
