// Generated from proto/. Do not edit.
import type { Condition, LabelSelector, ListMeta, ObjectMeta } from './meta-v1.ts';

export type ApplyConfiguration = {
  readonly expression?: string | undefined;
};

export type AuditAnnotation = {
  readonly key: string;
  readonly valueExpression: string;
};

export type ExpressionWarning = {
  readonly fieldRef: string;
  readonly warning: string;
};

export type JSONPatch = {
  readonly expression?: string | undefined;
};

export type MatchCondition = {
  readonly name: string;
  readonly expression: string;
};

export type MatchResources = {
  readonly namespaceSelector?: LabelSelector | undefined;
  readonly objectSelector?: LabelSelector | undefined;
  readonly resourceRules?: readonly NamedRuleWithOperations[] | undefined;
  readonly excludeResourceRules?: readonly NamedRuleWithOperations[] | undefined;
  readonly matchPolicy?: 'Equivalent' | 'Exact' | undefined;
};

/** Mutates objects at admission by CEL expressions. */
export type MutatingAdmissionPolicy = {
  readonly apiVersion: 'admissionregistration.k8s.io/v1';
  readonly kind: 'MutatingAdmissionPolicy';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: MutatingAdmissionPolicySpec;
};

/** Binds a MutatingAdmissionPolicy to its parameters and scope. */
export type MutatingAdmissionPolicyBinding = {
  readonly apiVersion: 'admissionregistration.k8s.io/v1';
  readonly kind: 'MutatingAdmissionPolicyBinding';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: MutatingAdmissionPolicyBindingSpec;
};

/** A list of MutatingAdmissionPolicyBinding objects. */
export type MutatingAdmissionPolicyBindingList = {
  readonly apiVersion: 'admissionregistration.k8s.io/v1';
  readonly kind: 'MutatingAdmissionPolicyBindingList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly MutatingAdmissionPolicyBinding[];
};

export type MutatingAdmissionPolicyBindingSpec = {
  readonly policyName?: string | undefined;
  readonly paramRef?: ParamRef | undefined;
  readonly matchResources?: MatchResources | undefined;
};

/** A list of MutatingAdmissionPolicy objects. */
export type MutatingAdmissionPolicyList = {
  readonly apiVersion: 'admissionregistration.k8s.io/v1';
  readonly kind: 'MutatingAdmissionPolicyList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly MutatingAdmissionPolicy[];
};

export type MutatingAdmissionPolicySpec = {
  readonly paramKind?: ParamKind | undefined;
  readonly matchConstraints?: MatchResources | undefined;
  readonly variables?: readonly Variable[] | undefined;
  readonly mutations?: readonly Mutation[] | undefined;
  readonly failurePolicy?: 'Fail' | 'Ignore' | undefined;
  readonly matchConditions?: readonly MatchCondition[] | undefined;
  readonly reinvocationPolicy?: 'IfNeeded' | 'Never' | undefined;
};

export type MutatingWebhook = {
  readonly name: string;
  readonly clientConfig: WebhookClientConfig;
  readonly rules?: readonly RuleWithOperations[] | undefined;
  readonly failurePolicy?: 'Fail' | 'Ignore' | undefined;
  readonly matchPolicy?: 'Equivalent' | 'Exact' | undefined;
  readonly namespaceSelector?: LabelSelector | undefined;
  readonly objectSelector?: LabelSelector | undefined;
  readonly sideEffects: 'None' | 'NoneOnDryRun' | 'Some' | 'Unknown';
  readonly timeoutSeconds?: number | undefined;
  readonly admissionReviewVersions: readonly string[];
  readonly reinvocationPolicy?: 'IfNeeded' | 'Never' | undefined;
  readonly matchConditions?: readonly MatchCondition[] | undefined;
};

/** Webhooks that mutate objects at admission. */
export type MutatingWebhookConfiguration = {
  readonly apiVersion: 'admissionregistration.k8s.io/v1';
  readonly kind: 'MutatingWebhookConfiguration';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  readonly webhooks?: readonly MutatingWebhook[] | undefined;
};

/** A list of MutatingWebhookConfiguration objects. */
export type MutatingWebhookConfigurationList = {
  readonly apiVersion: 'admissionregistration.k8s.io/v1';
  readonly kind: 'MutatingWebhookConfigurationList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly MutatingWebhookConfiguration[];
};

export type Mutation = {
  readonly patchType: 'ApplyConfiguration' | 'JSONPatch';
  readonly applyConfiguration?: ApplyConfiguration | undefined;
  readonly jsonPatch?: JSONPatch | undefined;
};

export type NamedRuleWithOperations = RuleWithOperations & {
  readonly resourceNames?: readonly string[] | undefined;
};

export type ParamKind = {
  readonly apiVersion?: string | undefined;
  readonly kind?: string | undefined;
};

export type ParamRef = {
  readonly name?: string | undefined;
  readonly namespace?: string | undefined;
  readonly selector?: LabelSelector | undefined;
  readonly parameterNotFoundAction?: string | undefined;
};

export type Rule = {
  readonly apiGroups?: readonly string[] | undefined;
  readonly apiVersions?: readonly string[] | undefined;
  readonly resources?: readonly string[] | undefined;
  readonly scope?: '*' | 'Cluster' | 'Namespaced' | undefined;
};

export type RuleWithOperations = Rule & {
  readonly operations?: readonly ('*' | 'CONNECT' | 'CREATE' | 'DELETE' | 'UPDATE')[] | undefined;
};

export type ServiceReference = {
  readonly namespace: string;
  readonly name: string;
  readonly path?: string | undefined;
  readonly port?: number | undefined;
};

export type TypeChecking = {
  readonly expressionWarnings?: readonly ExpressionWarning[] | undefined;
};

/** Validates objects at admission by CEL expressions. */
export type ValidatingAdmissionPolicy = {
  readonly apiVersion: 'admissionregistration.k8s.io/v1';
  readonly kind: 'ValidatingAdmissionPolicy';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: ValidatingAdmissionPolicySpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: ValidatingAdmissionPolicyStatus;
};

/** Binds a ValidatingAdmissionPolicy to its parameters and scope. */
export type ValidatingAdmissionPolicyBinding = {
  readonly apiVersion: 'admissionregistration.k8s.io/v1';
  readonly kind: 'ValidatingAdmissionPolicyBinding';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: ValidatingAdmissionPolicyBindingSpec;
};

/** A list of ValidatingAdmissionPolicyBinding objects. */
export type ValidatingAdmissionPolicyBindingList = {
  readonly apiVersion: 'admissionregistration.k8s.io/v1';
  readonly kind: 'ValidatingAdmissionPolicyBindingList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ValidatingAdmissionPolicyBinding[];
};

export type ValidatingAdmissionPolicyBindingSpec = {
  readonly policyName: string;
  readonly paramRef?: ParamRef | undefined;
  readonly matchResources?: MatchResources | undefined;
  readonly validationActions: readonly ('Audit' | 'Deny' | 'Warn')[];
};

/** A list of ValidatingAdmissionPolicy objects. */
export type ValidatingAdmissionPolicyList = {
  readonly apiVersion: 'admissionregistration.k8s.io/v1';
  readonly kind: 'ValidatingAdmissionPolicyList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ValidatingAdmissionPolicy[];
};

export type ValidatingAdmissionPolicySpec = {
  readonly paramKind?: ParamKind | undefined;
  readonly matchConstraints?: MatchResources | undefined;
  readonly validations?: readonly Validation[] | undefined;
  readonly failurePolicy?: 'Fail' | 'Ignore' | undefined;
  readonly auditAnnotations?: readonly AuditAnnotation[] | undefined;
  readonly matchConditions?: readonly MatchCondition[] | undefined;
  readonly variables?: readonly Variable[] | undefined;
};

export type ValidatingAdmissionPolicyStatus = {
  /** metadata.generation of the spec that this status describes. */
  readonly observedGeneration?: number | undefined;
  readonly typeChecking?: TypeChecking | undefined;
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly Condition[] | undefined;
};

export type ValidatingWebhook = {
  readonly name: string;
  readonly clientConfig: WebhookClientConfig;
  readonly rules?: readonly RuleWithOperations[] | undefined;
  readonly failurePolicy?: 'Fail' | 'Ignore' | undefined;
  readonly matchPolicy?: 'Equivalent' | 'Exact' | undefined;
  readonly namespaceSelector?: LabelSelector | undefined;
  readonly objectSelector?: LabelSelector | undefined;
  readonly sideEffects: 'None' | 'NoneOnDryRun' | 'Some' | 'Unknown';
  readonly timeoutSeconds?: number | undefined;
  readonly admissionReviewVersions: readonly string[];
  readonly matchConditions?: readonly MatchCondition[] | undefined;
};

/** Webhooks that validate objects at admission. */
export type ValidatingWebhookConfiguration = {
  readonly apiVersion: 'admissionregistration.k8s.io/v1';
  readonly kind: 'ValidatingWebhookConfiguration';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  readonly webhooks?: readonly ValidatingWebhook[] | undefined;
};

/** A list of ValidatingWebhookConfiguration objects. */
export type ValidatingWebhookConfigurationList = {
  readonly apiVersion: 'admissionregistration.k8s.io/v1';
  readonly kind: 'ValidatingWebhookConfigurationList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ValidatingWebhookConfiguration[];
};

export type Validation = {
  readonly expression: string;
  readonly message?: string | undefined;
  readonly reason?: string | undefined;
  readonly messageExpression?: string | undefined;
};

export type Variable = {
  readonly name: string;
  readonly expression: string;
};

export type WebhookClientConfig = {
  readonly url?: string | undefined;
  readonly service?: ServiceReference | undefined;
  readonly caBundle?: string | undefined;
};
