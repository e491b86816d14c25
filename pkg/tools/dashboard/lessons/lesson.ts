import type { Text } from '../../diagnosis/model/language.ts';
import type { LessonState } from './lesson-state.ts';

export const topicNames = ['basics', 'pods', 'services', 'scheduling', 'rollouts', 'rbac', 'nodes'] as const;

export type TopicName = (typeof topicNames)[number];

/** An exercise. In its texts, backticks enclose code, and `{node}` is replaced with the lesson's node. */
export interface Lesson {
  /** Names the lesson's namespace. Browsers store the IDs of solved lessons, so an ID must never change. */
  readonly id: string;
  readonly topic: TopicName;
  readonly title: Text;
  /** Introduces the concept in two sentences. */
  readonly concept: Text;
  /** The concept's page, relative to https://kubernetes.io/docs/. */
  readonly docs: string;
  /** Describes the goal, not the steps. */
  readonly task: Text;
  /**
   * YAML manifests, applied in the lesson's namespace. In a list, each entry is applied after the Deployments of the
   * previous one are available.
   */
  readonly setup?: string | readonly string[];
  /** Changes one node for the duration of the lesson. With `{}`, the lesson only picks a node. */
  readonly node?: NodeChange;
  /** Ordered from the first diagnostic step to the fix. */
  readonly hints: readonly Text[];
  /** kubectl commands for state that the dashboard does not watch. `check` receives their output. */
  readonly queries?: readonly string[];
  /** Reports whether the task is done. It checks the resulting state, so any correct method passes. */
  readonly check: (state: LessonState) => boolean;
  /** The takeaway, shown when the lesson is solved. */
  readonly summary: Text;
  /** A script that the user runs on a node, for faults that cannot be set up through the API. */
  readonly onNode?: { readonly name: string; readonly script: string };
}

export interface NodeChange {
  readonly labels?: Readonly<Record<string, string>>;
  /** For example, `key=value:NoSchedule`. */
  readonly taint?: string;
  readonly isCordoned?: true;
}

export const namespaceOf = ({ id }: Lesson): string => `lesson-${id}`;

/** Replaces `{node}` in a text or manifest. */
export const withNode = (text: string, node: string): string => text.replaceAll('{node}', node);
