import type { Text } from '../../diagnosis/model/language.ts';
import type { Seen } from './lesson-state.ts';

export const topicNames = ['steps', 'pods', 'services', 'placement', 'changes', 'rights', 'machines'] as const;

export type TopicName = (typeof topicNames)[number];

/** One exercise: what is there at its start, what should be there at its end, and what leads from one to the other. */
export interface Lesson {
  /** Its namespace is `lesson-` and this. Browsers keep it as solved: it stays the same for ever. */
  readonly id: string;
  readonly topic: TopicName;
  readonly title: Text;
  /** What should be so at the end, never how. Names stand between backticks; `{node}` is the node of the lesson. */
  readonly task: Text;
  /**
   * Manifests as YAML; without a namespace they belong to the lesson's own. Of several, each is applied once the
   * Deployments of the one before run.
   */
  readonly setup?: string | readonly string[];
  /** What is different about one node of the cluster while the lesson lasts. `{}`: the lesson only needs its name. */
  readonly node?: NodeChange;
  /** From looking to the mend. */
  readonly hints: readonly Text[];
  /** A kubectl command that tells what the page does not follow. `check` gets its output as `said`. */
  readonly look?: string;
  /** Whether the task is done. It looks at what is there, not at how it came. */
  readonly check: (seen: Seen) => boolean;
  /** One sentence worth keeping. */
  readonly after: Text;
  /** What no request can break is broken by these commands, in a shell of a machine. Only clusters of `make up` have them. */
  readonly onMachine?: { readonly name: string; readonly script: string };
}

export interface NodeChange {
  readonly labels?: Readonly<Record<string, string>>;
  /** `key=value:NoSchedule` */
  readonly taint?: string;
  readonly isCordoned?: true;
}

/** The namespace of a lesson. */
export const namespaceOf = ({ id }: Lesson): string => `lesson-${id}`;

/** A text or a manifest in which `{node}` stands for the node of the lesson. */
export const withNode = (text: string, node: string): string => text.replaceAll('{node}', node);
