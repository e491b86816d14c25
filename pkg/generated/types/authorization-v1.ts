// Generated from proto/. Do not edit.
import type { JsonValue } from '../../base/json.ts';
import type { FieldSelectorRequirement, LabelSelectorRequirement, ObjectMeta } from './meta-v1.ts';

export type AuthorizationOptions = {
  readonly handledDecisionTypes: readonly string[];
};

export type Condition = {
  readonly id: string;
  readonly condition?: string | undefined;
  readonly type?: string | undefined;
  readonly description?: string | undefined;
};

export type ConditionsAwareDecision = {
  readonly type: string;
  readonly deny?: UnconditionalDecision | undefined;
  readonly noOpinion?: UnconditionalDecision | undefined;
  readonly allow?: UnconditionalDecision | undefined;
  readonly conditionsMap?: ConditionsMap | undefined;
  readonly union?: readonly NamedConditionsAwareDecision[] | undefined;
};

export type ConditionsMap = {
  readonly denyConditions?: readonly Condition[] | undefined;
  readonly noOpinionConditions?: readonly Condition[] | undefined;
  readonly allowConditions?: readonly Condition[] | undefined;
};

export type ExtraValue = JsonValue;

export type FieldSelectorAttributes = {
  readonly rawSelector?: string | undefined;
  readonly requirements?: readonly FieldSelectorRequirement[] | undefined;
};

export type LabelSelectorAttributes = {
  readonly rawSelector?: string | undefined;
  readonly requirements?: readonly LabelSelectorRequirement[] | undefined;
};

/** Asks whether a user may perform an action in one namespace. */
export type LocalSubjectAccessReview = {
  readonly apiVersion: 'authorization.k8s.io/v1';
  readonly kind: 'LocalSubjectAccessReview';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: SubjectAccessReviewSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: SubjectAccessReviewStatus;
};

export type NamedConditionsAwareDecision = {
  readonly authorizerName: string;
  readonly decision: ConditionsAwareDecision;
};

export type NonResourceAttributes = {
  readonly path?: string | undefined;
  readonly verb?: string | undefined;
};

export type NonResourceRule = {
  readonly verbs: readonly string[];
  readonly nonResourceURLs?: readonly string[] | undefined;
};

export type ResourceAttributes = {
  readonly namespace?: string | undefined;
  readonly verb?: string | undefined;
  readonly group?: string | undefined;
  readonly version?: string | undefined;
  readonly resource?: string | undefined;
  readonly subresource?: string | undefined;
  readonly name?: string | undefined;
  readonly fieldSelector?: FieldSelectorAttributes | undefined;
  readonly labelSelector?: LabelSelectorAttributes | undefined;
};

export type ResourceRule = {
  readonly verbs: readonly string[];
  readonly apiGroups?: readonly string[] | undefined;
  readonly resources?: readonly string[] | undefined;
  readonly resourceNames?: readonly string[] | undefined;
};

/** Asks whether the caller may perform an action. */
export type SelfSubjectAccessReview = {
  readonly apiVersion: 'authorization.k8s.io/v1';
  readonly kind: 'SelfSubjectAccessReview';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: SelfSubjectAccessReviewSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: SubjectAccessReviewStatus;
};

export type SelfSubjectAccessReviewSpec = {
  readonly resourceAttributes?: ResourceAttributes | undefined;
  readonly nonResourceAttributes?: NonResourceAttributes | undefined;
  /** Kinds of decision that the caller can handle. */
  readonly authorizationOptions?: AuthorizationOptions | undefined;
};

/** Lists what the caller may do in a namespace. */
export type SelfSubjectRulesReview = {
  readonly apiVersion: 'authorization.k8s.io/v1';
  readonly kind: 'SelfSubjectRulesReview';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: SelfSubjectRulesReviewSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: SubjectRulesReviewStatus;
};

export type SelfSubjectRulesReviewSpec = {
  readonly namespace?: string | undefined;
};

/** Asks whether a user may perform an action. */
export type SubjectAccessReview = {
  readonly apiVersion: 'authorization.k8s.io/v1';
  readonly kind: 'SubjectAccessReview';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: SubjectAccessReviewSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: SubjectAccessReviewStatus;
};

export type SubjectAccessReviewSpec = {
  readonly resourceAttributes?: ResourceAttributes | undefined;
  readonly nonResourceAttributes?: NonResourceAttributes | undefined;
  readonly user?: string | undefined;
  readonly groups?: readonly string[] | undefined;
  readonly extra?: Readonly<Record<string, ExtraValue>> | undefined;
  readonly uid?: string | undefined;
  /** Kinds of decision that the caller can handle. */
  readonly authorizationOptions?: AuthorizationOptions | undefined;
};

export type SubjectAccessReviewStatus = {
  readonly allowed: boolean;
  readonly denied?: boolean | undefined;
  readonly reason?: string | undefined;
  readonly evaluationError?: string | undefined;
  /** A decision that depends on the content of the request. */
  readonly conditionalDecision?: ConditionsAwareDecision | undefined;
};

export type SubjectRulesReviewStatus = {
  readonly resourceRules: readonly ResourceRule[];
  readonly nonResourceRules: readonly NonResourceRule[];
  readonly incomplete: boolean;
  readonly evaluationError?: string | undefined;
};

export type UnconditionalDecision = {
  readonly reason?: string | undefined;
  readonly evaluationError?: string | undefined;
};
