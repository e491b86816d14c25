// Generated from proto/. Do not edit.
import type { ListMeta, ObjectMeta, Time } from './meta-v1.ts';

export type ExemptPriorityLevelConfiguration = {
  readonly nominalConcurrencyShares?: number | undefined;
  readonly lendablePercent?: number | undefined;
};

export type FlowDistinguisherMethod = {
  readonly type: string;
};

/** Puts requests into a priority level. */
export type FlowSchema = {
  readonly apiVersion: 'flowcontrol.apiserver.k8s.io/v1';
  readonly kind: 'FlowSchema';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: FlowSchemaSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: FlowSchemaStatus;
};

export type FlowSchemaCondition = {
  /** Type of the condition. */
  readonly type?: string | undefined;
  /** True, False or Unknown. */
  readonly status?: string | undefined;
  /** Time of the last change of status. */
  readonly lastTransitionTime?: Time | undefined;
  /** Reason for the present status, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Details of the condition in a readable sentence. */
  readonly message?: string | undefined;
};

/** A list of FlowSchema objects. */
export type FlowSchemaList = {
  readonly apiVersion: 'flowcontrol.apiserver.k8s.io/v1';
  readonly kind: 'FlowSchemaList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly FlowSchema[];
};

export type FlowSchemaSpec = {
  readonly priorityLevelConfiguration: PriorityLevelConfigurationReference;
  readonly matchingPrecedence?: number | undefined;
  readonly distinguisherMethod?: FlowDistinguisherMethod | undefined;
  readonly rules?: readonly PolicyRulesWithSubjects[] | undefined;
};

export type FlowSchemaStatus = {
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly FlowSchemaCondition[] | undefined;
};

export type GroupSubject = {
  readonly name: string;
};

export type LimitResponse = {
  readonly type: string;
  readonly queuing?: QueuingConfiguration | undefined;
};

export type LimitedPriorityLevelConfiguration = {
  readonly nominalConcurrencyShares?: number | undefined;
  readonly limitResponse?: LimitResponse | undefined;
  readonly lendablePercent?: number | undefined;
  readonly borrowingLimitPercent?: number | undefined;
};

export type NonResourcePolicyRule = {
  readonly verbs: readonly string[];
  readonly nonResourceURLs: readonly string[];
};

export type PolicyRulesWithSubjects = {
  readonly subjects: readonly Subject[];
  readonly resourceRules?: readonly ResourcePolicyRule[] | undefined;
  readonly nonResourceRules?: readonly NonResourcePolicyRule[] | undefined;
};

/** How many requests of a level run at the same time, and what happens to more. */
export type PriorityLevelConfiguration = {
  readonly apiVersion: 'flowcontrol.apiserver.k8s.io/v1';
  readonly kind: 'PriorityLevelConfiguration';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: PriorityLevelConfigurationSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: PriorityLevelConfigurationStatus;
};

export type PriorityLevelConfigurationCondition = {
  /** Type of the condition. */
  readonly type?: string | undefined;
  /** True, False or Unknown. */
  readonly status?: string | undefined;
  /** Time of the last change of status. */
  readonly lastTransitionTime?: Time | undefined;
  /** Reason for the present status, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Details of the condition in a readable sentence. */
  readonly message?: string | undefined;
};

/** A list of PriorityLevelConfiguration objects. */
export type PriorityLevelConfigurationList = {
  readonly apiVersion: 'flowcontrol.apiserver.k8s.io/v1';
  readonly kind: 'PriorityLevelConfigurationList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly PriorityLevelConfiguration[];
};

export type PriorityLevelConfigurationReference = {
  readonly name: string;
};

export type PriorityLevelConfigurationSpec = {
  readonly type: string;
  readonly limited?: LimitedPriorityLevelConfiguration | undefined;
  readonly exempt?: ExemptPriorityLevelConfiguration | undefined;
};

export type PriorityLevelConfigurationStatus = {
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly PriorityLevelConfigurationCondition[] | undefined;
};

export type QueuingConfiguration = {
  readonly queues?: number | undefined;
  readonly handSize?: number | undefined;
  readonly queueLengthLimit?: number | undefined;
};

export type ResourcePolicyRule = {
  readonly verbs: readonly string[];
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly clusterScope?: boolean | undefined;
  readonly namespaces?: readonly string[] | undefined;
};

export type ServiceAccountSubject = {
  readonly namespace: string;
  readonly name: string;
};

export type Subject = {
  readonly kind: string;
  readonly user?: UserSubject | undefined;
  readonly group?: GroupSubject | undefined;
  readonly serviceAccount?: ServiceAccountSubject | undefined;
};

export type UserSubject = {
  readonly name: string;
};
