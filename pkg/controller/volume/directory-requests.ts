import { type Removal, removalAnnotation, removalsOf } from '../../api/claim-directories.ts';
import { copiesOf, copyAnnotation, copyText, type DirectoryCopy } from '../../api/directory-copies.ts';
import type { ApiClient } from '../../client/api-client.ts';
import type { Informer } from '../../client/informer.ts';
import { nodes } from '../../client/resources.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import { hostnameLabel } from '../../api/directory-volume.ts';

/** The pending or finished requests for one directory on a node. */
export interface DirectoryWork {
  readonly copy: DirectoryCopy | undefined;
  readonly removal: Removal | undefined;
}

/** Requests directory copies and removals from kubelets through Node annotations. */
export class DirectoryRequests {
  readonly #client: ApiClient;
  readonly #nodes: Informer<Node>;
  constructor(client: ApiClient, informer: Informer<Node>) {
    this.#client = client;
    this.#nodes = informer;
  }

  nodeOf(hostname: string | undefined): Node | undefined {
    return this.#nodes.list().find(({ metadata }) => metadata.labels?.[hostnameLabel] === hostname);
  }

  /** Returns the nodes that have any request for the directory. */
  nodesWith(directory: string): readonly Node[] {
    return this.#nodes.list().filter((node) => {
      const { copy, removal } = workOn(node, directory);
      return copy !== undefined || removal !== undefined;
    });
  }

  async copy(node: Node, source: string, target: string, signal: AbortSignal, isShared?: true): Promise<void> {
    await this.#annotate(
      node,
      { [copyAnnotation(target)]: copyText({ source, isShared, state: { kind: 'requested' } }) },
      signal,
    );
  }

  /** Requests a removal, which also cancels a copy in progress. */
  async remove(node: Node, directory: string, signal: AbortSignal): Promise<void> {
    await this.#annotate(
      node,
      { [removalAnnotation(directory)]: 'requested', [copyAnnotation(directory)]: null },
      signal,
    );
  }

  /** Removes the requests and their results. */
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

  /** Calls `changed` with each directory whose request or result has changed. */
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

export function workOn({ metadata }: Node, directory: string): DirectoryWork {
  return {
    copy: copiesOf(metadata.annotations).get(directory),
    removal: removalsOf(metadata.annotations).get(directory),
  };
}
