// Generated from proto/. Do not edit.
import type { TypedLocalObjectReference } from './core-v1.ts';
import type { IntOrString } from './intstr.ts';
import type { Condition, ListMeta, ObjectMeta } from './meta-v1.ts';

export type HTTPIngressPath = {
  readonly path?: string | undefined;
  readonly pathType?: string | undefined;
  readonly backend: IngressBackend;
};

export type HTTPIngressRuleValue = {
  readonly paths: readonly HTTPIngressPath[];
};

/** IP address that is allocated to a Service. */
export type IPAddress = {
  readonly apiVersion: 'networking.k8s.io/v1beta1';
  readonly kind: 'IPAddress';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: IPAddressSpec;
};

/** A list of IPAddress objects. */
export type IPAddressList = {
  readonly apiVersion: 'networking.k8s.io/v1beta1';
  readonly kind: 'IPAddressList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly IPAddress[];
};

export type IPAddressSpec = {
  readonly parentRef: ParentReference;
};

export type Ingress = {
  readonly apiVersion: 'networking.k8s.io/v1beta1';
  readonly kind: 'Ingress';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: IngressSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: IngressStatus;
};

export type IngressBackend = {
  readonly serviceName?: string | undefined;
  readonly servicePort?: IntOrString | undefined;
  readonly resource?: TypedLocalObjectReference | undefined;
};

export type IngressClass = {
  readonly apiVersion: 'networking.k8s.io/v1beta1';
  readonly kind: 'IngressClass';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: IngressClassSpec;
};

/** A list of IngressClass objects. */
export type IngressClassList = {
  readonly apiVersion: 'networking.k8s.io/v1beta1';
  readonly kind: 'IngressClassList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly IngressClass[];
};

export type IngressClassParametersReference = {
  readonly apiGroup?: string | undefined;
  readonly kind: string;
  readonly name: string;
  readonly scope: string;
  readonly namespace?: string | undefined;
};

export type IngressClassSpec = {
  readonly controller?: string | undefined;
  readonly parameters?: IngressClassParametersReference | undefined;
};

/** A list of Ingress objects. */
export type IngressList = {
  readonly apiVersion: 'networking.k8s.io/v1beta1';
  readonly kind: 'IngressList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Ingress[];
};

export type IngressLoadBalancerIngress = {
  readonly ip?: string | undefined;
  readonly hostname?: string | undefined;
  readonly ports?: readonly IngressPortStatus[] | undefined;
};

export type IngressLoadBalancerStatus = {
  readonly ingress?: readonly IngressLoadBalancerIngress[] | undefined;
};

export type IngressPortStatus = {
  readonly port: number;
  readonly protocol: 'SCTP' | 'TCP' | 'UDP';
  readonly error?: string | undefined;
};

export type IngressRule = IngressRuleValue & {
  readonly host?: string | undefined;
};

export type IngressRuleValue = {
  readonly http?: HTTPIngressRuleValue | undefined;
};

export type IngressSpec = {
  readonly ingressClassName?: string | undefined;
  readonly backend?: IngressBackend | undefined;
  readonly tls?: readonly IngressTLS[] | undefined;
  readonly rules?: readonly IngressRule[] | undefined;
};

export type IngressStatus = {
  readonly loadBalancer?: IngressLoadBalancerStatus | undefined;
};

export type IngressTLS = {
  readonly hosts?: readonly string[] | undefined;
  readonly secretName?: string | undefined;
};

export type ParentReference = {
  readonly group?: string | undefined;
  readonly resource: string;
  readonly namespace?: string | undefined;
  readonly name: string;
};

/** A range of addresses for Services. */
export type ServiceCIDR = {
  readonly apiVersion: 'networking.k8s.io/v1beta1';
  readonly kind: 'ServiceCIDR';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: ServiceCIDRSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: ServiceCIDRStatus;
};

/** A list of ServiceCIDR objects. */
export type ServiceCIDRList = {
  readonly apiVersion: 'networking.k8s.io/v1beta1';
  readonly kind: 'ServiceCIDRList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ServiceCIDR[];
};

export type ServiceCIDRSpec = {
  readonly cidrs?: readonly string[] | undefined;
};

export type ServiceCIDRStatus = {
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly Condition[] | undefined;
};
