// Generated from proto/. Do not edit.
import type { JsonValue } from '../../base/json.ts';
import type { ListMeta, ObjectMeta, Status, Time } from './meta-v1.ts';
import type { RawExtension } from './runtime.ts';

export type ConversionRequest = {
  readonly uid: string;
  readonly desiredAPIVersion: string;
  readonly objects: readonly RawExtension[];
};

export type ConversionResponse = {
  readonly uid: string;
  readonly convertedObjects: readonly RawExtension[];
  readonly result: Status;
};

export type ConversionReview = {
  readonly apiVersion: 'apiextensions.k8s.io/v1beta1';
  readonly kind: 'ConversionReview';
  readonly request?: ConversionRequest | undefined;
  readonly response?: ConversionResponse | undefined;
};

export type CustomResourceColumnDefinition = {
  readonly name: string;
  readonly type: string;
  readonly format?: string | undefined;
  readonly description?: string | undefined;
  readonly priority?: number | undefined;
  readonly JSONPath: string;
};

export type CustomResourceConversion = {
  readonly strategy: string;
  readonly webhookClientConfig?: WebhookClientConfig | undefined;
  readonly conversionReviewVersions?: readonly string[] | undefined;
};

export type CustomResourceDefinition = {
  readonly apiVersion: 'apiextensions.k8s.io/v1beta1';
  readonly kind: 'CustomResourceDefinition';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: CustomResourceDefinitionSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: CustomResourceDefinitionStatus;
};

export type CustomResourceDefinitionCondition = {
  /** Type of the condition. */
  readonly type: string;
  /** True, False or Unknown. */
  readonly status: string;
  /** Time of the last change of status. */
  readonly lastTransitionTime?: Time | undefined;
  /** Reason for the present status, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Details of the condition in a readable sentence. */
  readonly message?: string | undefined;
  /** metadata.generation that this condition was computed from. */
  readonly observedGeneration?: number | undefined;
};

/** A list of CustomResourceDefinition objects. */
export type CustomResourceDefinitionList = {
  readonly apiVersion: 'apiextensions.k8s.io/v1beta1';
  readonly kind: 'CustomResourceDefinitionList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly CustomResourceDefinition[];
};

export type CustomResourceDefinitionNames = {
  readonly plural: string;
  readonly singular?: string | undefined;
  readonly shortNames?: readonly string[] | undefined;
  readonly kind: string;
  readonly listKind?: string | undefined;
  readonly categories?: readonly string[] | undefined;
};

export type CustomResourceDefinitionSpec = {
  readonly group: string;
  readonly version?: string | undefined;
  readonly names: CustomResourceDefinitionNames;
  readonly scope: string;
  readonly validation?: CustomResourceValidation | undefined;
  readonly subresources?: CustomResourceSubresources | undefined;
  readonly versions?: readonly CustomResourceDefinitionVersion[] | undefined;
  readonly additionalPrinterColumns?: readonly CustomResourceColumnDefinition[] | undefined;
  readonly selectableFields?: readonly SelectableField[] | undefined;
  readonly conversion?: CustomResourceConversion | undefined;
  readonly preserveUnknownFields?: boolean | undefined;
};

export type CustomResourceDefinitionStatus = {
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly CustomResourceDefinitionCondition[] | undefined;
  readonly acceptedNames?: CustomResourceDefinitionNames | undefined;
  readonly storedVersions?: readonly string[] | undefined;
  /** metadata.generation of the spec that this status describes. */
  readonly observedGeneration?: number | undefined;
};

export type CustomResourceDefinitionVersion = {
  readonly name: string;
  readonly served: boolean;
  readonly storage: boolean;
  readonly deprecated?: boolean | undefined;
  readonly deprecationWarning?: string | undefined;
  readonly schema?: CustomResourceValidation | undefined;
  readonly subresources?: CustomResourceSubresources | undefined;
  readonly additionalPrinterColumns?: readonly CustomResourceColumnDefinition[] | undefined;
  readonly selectableFields?: readonly SelectableField[] | undefined;
};

export type CustomResourceSubresourceScale = {
  readonly specReplicasPath: string;
  readonly statusReplicasPath: string;
  readonly labelSelectorPath?: string | undefined;
};

export type CustomResourceSubresourceStatus = {
};

export type CustomResourceSubresources = {
  readonly status?: CustomResourceSubresourceStatus | undefined;
  readonly scale?: CustomResourceSubresourceScale | undefined;
};

export type CustomResourceValidation = {
  readonly openAPIV3Schema?: JSONSchemaProps | undefined;
};

export type ExternalDocumentation = {
  readonly description?: string | undefined;
  readonly url?: string | undefined;
};

export type JSON = JsonValue;

export type JSONSchemaProps = {
  readonly id?: string | undefined;
  readonly $schema?: string | undefined;
  readonly $ref?: string | undefined;
  readonly description?: string | undefined;
  readonly type?: string | undefined;
  readonly format?: string | undefined;
  readonly title?: string | undefined;
  readonly default?: JSON | undefined;
  readonly maximum?: number | undefined;
  readonly exclusiveMaximum?: boolean | undefined;
  readonly minimum?: number | undefined;
  readonly exclusiveMinimum?: boolean | undefined;
  readonly maxLength?: number | undefined;
  readonly minLength?: number | undefined;
  readonly pattern?: string | undefined;
  readonly maxItems?: number | undefined;
  readonly minItems?: number | undefined;
  readonly uniqueItems?: boolean | undefined;
  readonly multipleOf?: number | undefined;
  readonly enum?: readonly JSON[] | undefined;
  readonly maxProperties?: number | undefined;
  readonly minProperties?: number | undefined;
  readonly required?: readonly string[] | undefined;
  readonly items?: JSONSchemaPropsOrArray | undefined;
  readonly allOf?: readonly JSONSchemaProps[] | undefined;
  readonly oneOf?: readonly JSONSchemaProps[] | undefined;
  readonly anyOf?: readonly JSONSchemaProps[] | undefined;
  readonly not?: JSONSchemaProps | undefined;
  readonly properties?: Readonly<Record<string, JSONSchemaProps>> | undefined;
  readonly additionalProperties?: JSONSchemaPropsOrBool | undefined;
  readonly patternProperties?: Readonly<Record<string, JSONSchemaProps>> | undefined;
  readonly dependencies?: Readonly<Record<string, JSONSchemaPropsOrStringArray>> | undefined;
  readonly additionalItems?: JSONSchemaPropsOrBool | undefined;
  readonly definitions?: Readonly<Record<string, JSONSchemaProps>> | undefined;
  readonly externalDocs?: ExternalDocumentation | undefined;
  readonly example?: JSON | undefined;
  readonly nullable?: boolean | undefined;
  readonly "x-kubernetes-preserve-unknown-fields"?: boolean | undefined;
  readonly "x-kubernetes-embedded-resource"?: boolean | undefined;
  readonly "x-kubernetes-int-or-string"?: boolean | undefined;
  readonly "x-kubernetes-list-map-keys"?: readonly string[] | undefined;
  readonly "x-kubernetes-list-type"?: string | undefined;
  readonly "x-kubernetes-map-type"?: string | undefined;
  readonly "x-kubernetes-validations"?: readonly ValidationRule[] | undefined;
};

export type JSONSchemaPropsOrArray = JsonValue;

export type JSONSchemaPropsOrBool = JsonValue;

export type JSONSchemaPropsOrStringArray = JsonValue;

export type SelectableField = {
  readonly jsonPath: string;
};

export type ServiceReference = {
  readonly namespace: string;
  readonly name: string;
  readonly path?: string | undefined;
  readonly port?: number | undefined;
};

export type ValidationRule = {
  readonly rule: string;
  readonly message?: string | undefined;
  readonly messageExpression?: string | undefined;
  readonly reason?: 'FieldValueDuplicate' | 'FieldValueForbidden' | 'FieldValueInvalid' | 'FieldValueRequired' | undefined;
  readonly fieldPath?: string | undefined;
  readonly optionalOldSelf?: boolean | undefined;
};

export type WebhookClientConfig = {
  readonly url?: string | undefined;
  readonly service?: ServiceReference | undefined;
  readonly caBundle?: string | undefined;
};
