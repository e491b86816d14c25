// Generated from proto/. Do not edit.
import type { TypedLocalObjectReference } from './core-v1.ts';
import type { IntOrString } from './intstr.ts';
import type { Condition, LabelSelector, ListMeta, ObjectMeta } from './meta-v1.ts';

export type HTTPIngressPath = {
  /** The path; begins with '/'. */
  readonly path?: string | undefined;
  /** Exact, Prefix (whole elements) or ImplementationSpecific. */
  readonly pathType: 'Exact' | 'ImplementationSpecific' | 'Prefix';
  /** Backend of matching requests. */
  readonly backend: IngressBackend;
};

export type HTTPIngressRuleValue = {
  /** The paths, each with its backend. */
  readonly paths: readonly HTTPIngressPath[];
};

/** IP address that is allocated to a Service. */
export type IPAddress = {
  readonly apiVersion: 'networking.k8s.io/v1';
  readonly kind: 'IPAddress';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: IPAddressSpec;
};

/** A list of IPAddress objects. */
export type IPAddressList = {
  readonly apiVersion: 'networking.k8s.io/v1';
  readonly kind: 'IPAddressList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly IPAddress[];
};

export type IPAddressSpec = {
  readonly parentRef: ParentReference;
};

export type IPBlock = {
  /** A range of addresses, as in 192.168.1.0/24. */
  readonly cidr: string;
  /** Ranges inside it that are not meant. */
  readonly except?: readonly string[] | undefined;
};

/** Rules that lead HTTP requests from outside to services, by host and path. */
export type Ingress = {
  readonly apiVersion: 'networking.k8s.io/v1';
  readonly kind: 'Ingress';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: IngressSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: IngressStatus;
};

export type IngressBackend = {
  /** A service of the same namespace. */
  readonly service?: IngressServiceBackend | undefined;
  /** Another object of the same namespace instead of a service. */
  readonly resource?: TypedLocalObjectReference | undefined;
};

/** Names an ingress controller and its settings. */
export type IngressClass = {
  readonly apiVersion: 'networking.k8s.io/v1';
  readonly kind: 'IngressClass';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: IngressClassSpec;
};

/** A list of IngressClass objects. */
export type IngressClassList = {
  readonly apiVersion: 'networking.k8s.io/v1';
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
  readonly scope?: string | undefined;
  readonly namespace?: string | undefined;
};

export type IngressClassSpec = {
  /** The program that serves ingresses of this class. */
  readonly controller?: string | undefined;
  /** An object with more settings for it. */
  readonly parameters?: IngressClassParametersReference | undefined;
};

/** A list of Ingress objects. */
export type IngressList = {
  readonly apiVersion: 'networking.k8s.io/v1';
  readonly kind: 'IngressList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Ingress[];
};

export type IngressLoadBalancerIngress = {
  /** An address. */
  readonly ip?: string | undefined;
  /** Host name, for load balancers that have no fixed IP address. */
  readonly hostname?: string | undefined;
  readonly ports?: readonly IngressPortStatus[] | undefined;
};

export type IngressLoadBalancerStatus = {
  /** Addresses that reach it from outside. */
  readonly ingress?: readonly IngressLoadBalancerIngress[] | undefined;
};

export type IngressPortStatus = {
  readonly port: number;
  readonly protocol: 'SCTP' | 'TCP' | 'UDP';
  readonly error?: string | undefined;
};

export type IngressRule = IngressRuleValue & {
  /** The host of the request; *.example.com is allowed. Empty matches every host. */
  readonly host?: string | undefined;
};

export type IngressRuleValue = {
  /** Paths of this host. */
  readonly http?: HTTPIngressRuleValue | undefined;
};

export type IngressServiceBackend = {
  /** The service. */
  readonly name: string;
  /** Its port. */
  readonly port?: ServiceBackendPort | undefined;
};

export type IngressSpec = {
  /** Which ingress controller is responsible. */
  readonly ingressClassName?: string | undefined;
  /** Backend of requests that no rule matches. */
  readonly defaultBackend?: IngressBackend | undefined;
  /** Hosts served with TLS, and the secrets with their certificates. */
  readonly tls?: readonly IngressTLS[] | undefined;
  /** The rules. */
  readonly rules?: readonly IngressRule[] | undefined;
};

export type IngressStatus = {
  /** State of the load balancer. */
  readonly loadBalancer?: IngressLoadBalancerStatus | undefined;
};

export type IngressTLS = {
  /** Hosts that the certificate is for. */
  readonly hosts?: readonly string[] | undefined;
  /** The Secret with tls.crt and tls.key. */
  readonly secretName?: string | undefined;
};

/** Which traffic selected pods may receive and send. Pods that no policy selects may do everything. */
export type NetworkPolicy = {
  readonly apiVersion: 'networking.k8s.io/v1';
  readonly kind: 'NetworkPolicy';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: NetworkPolicySpec;
};

export type NetworkPolicyEgressRule = {
  /** Ports that the rule allows; all when empty. */
  readonly ports?: readonly NetworkPolicyPort[] | undefined;
  /** Where it may go; everywhere when empty. */
  readonly to?: readonly NetworkPolicyPeer[] | undefined;
};

export type NetworkPolicyIngressRule = {
  /** Ports that the rule allows; all when empty. */
  readonly ports?: readonly NetworkPolicyPort[] | undefined;
  /** Where it may come from; everywhere when empty. */
  readonly from?: readonly NetworkPolicyPeer[] | undefined;
};

/** A list of NetworkPolicy objects. */
export type NetworkPolicyList = {
  readonly apiVersion: 'networking.k8s.io/v1';
  readonly kind: 'NetworkPolicyList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly NetworkPolicy[];
};

export type NetworkPolicyPeer = {
  /** Pods; of this namespace, or of those that namespaceSelector selects. */
  readonly podSelector?: LabelSelector | undefined;
  /** Namespaces; empty selects all. */
  readonly namespaceSelector?: LabelSelector | undefined;
  /** Addresses outside the cluster. */
  readonly ipBlock?: IPBlock | undefined;
};

export type NetworkPolicyPort = {
  /** TCP (the default), UDP or SCTP. */
  readonly protocol?: 'SCTP' | 'TCP' | 'UDP' | undefined;
  /** Number or name; all when absent. */
  readonly port?: IntOrString | undefined;
  /** Last port of a range that begins at port. */
  readonly endPort?: number | undefined;
};

export type NetworkPolicySpec = {
  /** The pods it applies to; empty means all of the namespace. */
  readonly podSelector?: LabelSelector | undefined;
  /** Ingress rules. An empty list allows no incoming traffic. */
  readonly ingress?: readonly NetworkPolicyIngressRule[] | undefined;
  /** Egress rules. An empty list allows no outgoing traffic. */
  readonly egress?: readonly NetworkPolicyEgressRule[] | undefined;
  /** Ingress, Egress or both. Ingress by default, and Egress where there are egress rules. */
  readonly policyTypes?: readonly ('Egress' | 'Ingress')[] | undefined;
};

export type ParentReference = {
  readonly group?: string | undefined;
  readonly resource: string;
  readonly namespace?: string | undefined;
  readonly name: string;
};

export type ServiceBackendPort = {
  /** Name of the port. */
  readonly name?: string | undefined;
  /** Number of the port. */
  readonly number?: number | undefined;
};

/** A range of addresses for Services. */
export type ServiceCIDR = {
  readonly apiVersion: 'networking.k8s.io/v1';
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
  readonly apiVersion: 'networking.k8s.io/v1';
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
