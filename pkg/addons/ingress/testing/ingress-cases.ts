import { ingressClasses, ingresses, secrets } from '../../../client/resources.ts';
import { annotationPrefix } from '../../../api/ingress-auth.ts';
import { ingressControllerName } from '../../../api/ingress-classes.ts';
import type { EdgeRequest, EdgeResponse, EdgeRig } from './edge-rig.ts';

export const shop = 'shop';

interface Place {
  /** Default: `NAME.test`. */
  readonly host?: string;
  readonly path?: string;
  readonly service?: string;
  readonly secretName?: string;
}

/** Creates Ingresses with one rule each, in the namespace `shop`. */
export class IngressCases {
  readonly #rig: EdgeRig;
  #markers = 0;
  constructor(rig: EdgeRig) {
    this.#rig = rig;
    rig.server.seed(ingressClasses, {
      metadata: { name: 'coxswain', annotations: { 'ingressclass.kubernetes.io/is-default-class': 'true' } },
      spec: { controller: ingressControllerName },
    } as never);
  }

  ingress(name: string, annotations: Readonly<Record<string, string>>, place: Place = {}): void {
    const { host = `${name}.test`, path = '/', service = 'web', secretName } = place;
    const backend = { service: { name: service, port: { number: 8080 } } };
    this.#rig.server.seed(ingresses, {
      metadata: {
        name,
        namespace: shop,
        annotations: Object.fromEntries(
          Object.entries(annotations).map(([key, text]) => [annotationPrefix + key, text]),
        ),
      },
      spec: {
        rules: [{ host, http: { paths: [{ path, pathType: 'Prefix', backend }] } }],
        ...(secretName !== undefined && { tls: [{ hosts: [host], secretName }] }),
      },
      status: {},
    } as never);
  }

  secret(name: string, values: Readonly<Record<string, string>>, namespace = shop): void {
    const data = Object.fromEntries(
      Object.entries(values).map(([key, text]) => [key, Buffer.from(text).toString('base64')]),
    );
    this.#rig.server.seed(secrets, { metadata: { name, namespace }, type: 'Opaque', data } as never);
  }

  /** Waits until only a proxy process with all earlier Ingresses accepts connections. */
  async applied(): Promise<void> {
    const name = `marker${++this.#markers}`;
    this.ingress(name, {});
    let inRow = 0;
    await this.#rig.until(name, async () => {
      inRow = (await this.get(name).catch(() => undefined))?.status === 200 ? inRow + 1 : 0;
      return inRow === 5;
    });
  }

  /** Sends a request for the host `NAME.test`. */
  get(name: string, more: Partial<EdgeRequest> = {}): Promise<EdgeResponse> {
    return this.#rig.send({
      port: more.tls === undefined ? this.#rig.http : this.#rig.https,
      host: `${name}.test`,
      ...more,
    });
  }

  async status(name: string, more: Partial<EdgeRequest> = {}): Promise<number> {
    return (await this.get(name, more)).status;
  }

  async hasEvent(text: string): Promise<void> {
    await this.#rig.until(`an Event with: ${text}`, () => this.#rig.events.some((event) => event.includes(text)));
  }
}
