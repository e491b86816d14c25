import type { ApiObject, Resource } from '../../../client/resource.ts';
import type { Condition, LabelSelector } from '../../../generated/types/meta-v1.ts';

/** The supported subset of the Gateway API. See `crds` for the full schema. */
export const gatewayGroup = 'gateway.networking.k8s.io';

export interface GatewayClass extends ApiObject {
  readonly spec: { readonly controllerName: string; readonly parametersRef?: ObjectReference };
  readonly status?: {
    readonly conditions?: readonly Condition[];
    readonly supportedFeatures?: readonly { readonly name: string }[];
  };
}

interface ObjectReference {
  readonly group?: string;
  readonly kind?: string;
  readonly namespace?: string;
  readonly name: string;
}

export interface Listener {
  readonly name: string;
  readonly hostname?: string;
  readonly port: number;
  readonly protocol: string;
  readonly tls?: {
    readonly mode?: string;
    readonly certificateRefs?: readonly ObjectReference[];
    readonly options?: Readonly<Record<string, string>>;
  };
  readonly allowedRoutes?: {
    readonly kinds?: readonly RouteKind[];
    readonly namespaces?: { readonly from?: 'All' | 'Same' | 'Selector'; readonly selector?: LabelSelector };
  };
}

export interface RouteKind {
  readonly group?: string;
  readonly kind: string;
}

export interface ListenerStatus {
  readonly name: string;
  readonly supportedKinds: readonly RouteKind[];
  readonly attachedRoutes: number;
  readonly conditions: readonly Condition[];
}

export interface GatewayAddress {
  readonly type?: string;
  readonly value?: string;
}

interface FrontendTls {
  readonly validation?: {
    readonly caCertificateRefs: readonly ObjectReference[];
    readonly mode?: 'AllowValidOnly' | 'AllowInsecureFallback';
  };
}

export interface Gateway extends ApiObject {
  readonly spec: {
    readonly gatewayClassName: string;
    readonly listeners: readonly Listener[];
    readonly addresses?: readonly GatewayAddress[];
    readonly allowedListeners?: { readonly namespaces?: { readonly from?: string } };
    readonly tls?: {
      readonly backend?: { readonly clientCertificateRef?: ObjectReference };
      readonly frontend?: {
        readonly default: FrontendTls;
        readonly perPort?: readonly { readonly port: number; readonly tls: FrontendTls }[];
      };
    };
    readonly infrastructure?: {
      readonly labels?: Readonly<Record<string, string>>;
      readonly annotations?: Readonly<Record<string, string>>;
      readonly parametersRef?: ObjectReference;
    };
  };
  readonly status?: {
    readonly addresses?: readonly GatewayAddress[];
    readonly conditions?: readonly Condition[];
    readonly listeners?: readonly ListenerStatus[];
  };
}

export interface ParentReference extends ObjectReference {
  readonly sectionName?: string;
  readonly port?: number;
}

export interface HeaderChange {
  readonly set?: readonly NameValue[];
  readonly add?: readonly NameValue[];
  readonly remove?: readonly string[];
}

interface NameValue {
  readonly name: string;
  readonly value: string;
}

export interface PathChange {
  readonly type: 'ReplaceFullPath' | 'ReplacePrefixMatch';
  readonly replaceFullPath?: string;
  readonly replacePrefixMatch?: string;
}

export interface RouteFilter {
  readonly type: string;
  readonly requestHeaderModifier?: HeaderChange;
  readonly responseHeaderModifier?: HeaderChange;
  readonly requestRedirect?: {
    readonly scheme?: 'http' | 'https';
    readonly hostname?: string;
    readonly port?: number;
    readonly statusCode?: number;
    readonly path?: PathChange;
  };
  readonly cors?: {
    readonly allowOrigins?: readonly string[];
    readonly allowMethods?: readonly string[];
    readonly allowHeaders?: readonly string[];
    readonly exposeHeaders?: readonly string[];
    readonly allowCredentials?: boolean;
    readonly maxAge?: number;
  };
  readonly urlRewrite?: { readonly hostname?: string; readonly path?: PathChange };
  readonly requestMirror?: {
    readonly backendRef: BackendReference;
    readonly percent?: number;
    readonly fraction?: { readonly numerator: number; readonly denominator?: number };
  };
}

export interface BackendReference extends ObjectReference {
  readonly port?: number;
  readonly weight?: number;
  readonly filters?: readonly RouteFilter[];
}

interface TypedNameValue extends NameValue {
  readonly type?: 'Exact' | 'RegularExpression';
}

export interface HttpMatch {
  readonly path?: { readonly type?: 'Exact' | 'PathPrefix' | 'RegularExpression'; readonly value?: string };
  readonly method?: string;
  readonly headers?: readonly TypedNameValue[];
  readonly queryParams?: readonly TypedNameValue[];
}

export interface RouteRule {
  readonly matches?: readonly HttpMatch[];
  readonly filters?: readonly RouteFilter[];
  readonly backendRefs?: readonly BackendReference[];
  readonly retry?: { readonly codes?: readonly number[]; readonly attempts?: number; readonly backoff?: string };
  readonly timeouts?: { readonly request?: string; readonly backendRequest?: string };
}

interface RouteSpec {
  readonly parentRefs?: readonly ParentReference[];
  readonly hostnames?: readonly string[];
}

export interface HttpRoute extends ApiObject {
  readonly spec: RouteSpec & { readonly rules?: readonly RouteRule[] };
  readonly status?: RouteStatus;
}

export interface GrpcMatch {
  readonly method?: {
    readonly type?: 'Exact' | 'RegularExpression';
    readonly service?: string;
    readonly method?: string;
  };
  readonly headers?: readonly TypedNameValue[];
}

export interface GrpcRoute extends ApiObject {
  readonly spec: RouteSpec & {
    readonly rules?: readonly (Omit<RouteRule, 'matches'> & { readonly matches?: readonly GrpcMatch[] })[];
  };
  readonly status?: RouteStatus;
}

/** A TLSRoute, or a TCPRoute, which has no hostnames. */
export interface StreamRoute extends ApiObject {
  readonly spec: RouteSpec & { readonly rules?: readonly Pick<RouteRule, 'backendRefs'>[] };
  readonly status?: RouteStatus;
}

/** A route of any kind, in the form of an HTTPRoute. */
export interface AnyRoute {
  readonly resource: Resource;
  readonly object: HttpRoute | GrpcRoute | StreamRoute;
  readonly rules: readonly RouteRule[];
}

export interface RouteStatus {
  readonly parents?: readonly ParentStatus[];
}

export interface ParentStatus {
  readonly parentRef: ParentReference;
  readonly controllerName: string;
  readonly conditions: readonly Condition[];
}

export interface ReferenceGrant extends ApiObject {
  readonly spec: {
    readonly from: readonly { readonly group: string; readonly kind: string; readonly namespace: string }[];
    readonly to: readonly { readonly group: string; readonly kind: string; readonly name?: string }[];
  };
}

/** How the proxy verifies the servers of a Service. */
export interface BackendTlsPolicy extends ApiObject {
  readonly spec: {
    readonly targetRefs: readonly {
      readonly group: string;
      readonly kind: string;
      readonly name: string;
      /** A port's name. */
      readonly sectionName?: string;
    }[];
    readonly options?: Readonly<Record<string, string>>;
    readonly validation: {
      readonly hostname: string;
      readonly caCertificateRefs?: readonly { readonly group: string; readonly kind: string; readonly name: string }[];
      readonly wellKnownCACertificates?: string;
      readonly subjectAltNames?: readonly {
        readonly type: string;
        readonly hostname?: string;
        readonly uri?: string;
      }[];
    };
  };
  readonly status?: { readonly ancestors?: readonly AncestorStatus[] };
}

export interface AncestorStatus {
  readonly ancestorRef: ParentReference;
  readonly controllerName: string;
  readonly conditions: readonly Condition[];
}

function row<T extends ApiObject>(plural: string, kind: string, namespaced = true, version = 'v1'): Resource<T> {
  return { group: gatewayGroup, version, plural, kind, namespaced };
}

export const gatewayClasses = row<GatewayClass>('gatewayclasses', 'GatewayClass', false);
export const gateways = row<Gateway>('gateways', 'Gateway');
export const httpRoutes = row<HttpRoute>('httproutes', 'HTTPRoute');
export const grpcRoutes = row<GrpcRoute>('grpcroutes', 'GRPCRoute');
export const tlsRoutes = row<StreamRoute>('tlsroutes', 'TLSRoute');
export const tcpRoutes = row<StreamRoute>('tcproutes', 'TCPRoute');
export const udpRoutes = row<StreamRoute>('udproutes', 'UDPRoute');
export const listenerSets = row<ApiObject>('listenersets', 'ListenerSet');
export const backendTlsPolicies = row<BackendTlsPolicy>('backendtlspolicies', 'BackendTLSPolicy');
export const referenceGrants = row<ReferenceGrant>('referencegrants', 'ReferenceGrant', true, 'v1beta1');
