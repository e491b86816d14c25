import {
  Client,
  connectivityState,
  credentials,
  Metadata,
  status,
  type ChannelCredentials,
  type ServiceError,
} from '@grpc/grpc-js';
import protobuf from 'protobufjs/minimal.js';
import { insecureTlsOptions } from '../../base/crypto/insecure-tls.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { GRPCAction } from '../../generated/types/core-v1.ts';
import type { ProbeResult } from './http-probe.ts';

/**
 * Calls grpc.health.v1.Health/Check. Both messages have a single field: request {1: service}, response {1: status};
 * SERVING is 1.
 */
export function grpcProbe(
  host: string,
  port: number,
  service: string,
  timeoutMs: number,
  version: KubernetesVersion,
  mode?: GRPCAction['mode'],
): Promise<ProbeResult> {
  const address = `${host.includes(':') ? `[${host}]` : host}:${port}`;
  const security = mode === 'TLS' ? unverifiedTls() : credentials.createInsecure();
  const client = new Client(address, security, {
    // Use a separate connection: a shared one that failed before would wait with increasing back-off before
    // reconnecting.
    'grpc.use_local_subchannel_pool': 1,
    'grpc.primary_user_agent': `kube-probe/${version}`,
    // The server name of TLS cannot be an IP address.
    ...(mode === 'TLS' && { 'grpc.ssl_target_name_override': 'localhost', 'grpc.default_authority': address }),
    'grpc.enable_http_proxy': 0,
    'grpc.enable_channelz': 0,
    'grpc.service_config_disable_resolution': 1,
  });
  return new Promise((resolve) => {
    const done = (err: ServiceError | null, serving?: number): void => {
      const connected = client.getChannel().getConnectivityState(false) === connectivityState.READY;
      client.close();
      resolve(err === null ? servingResult(serving ?? 0) : failureResult(err, { address, timeoutMs, connected }));
    };
    client.makeUnaryRequest(
      '/grpc.health.v1.Health/Check',
      encodeRequest,
      decodeStatus,
      service,
      new Metadata({ waitForReady: true }),
      { deadline: performance.timeOrigin + performance.now() + timeoutMs },
      done,
    );
  });
}

function unverifiedTls(): ChannelCredentials {
  return credentials.createFromSecureContext(insecureTlsOptions().secureContext, { rejectUnauthorized: false });
}

function encodeRequest(service: string): Buffer {
  return service === '' ? Buffer.alloc(0) : Buffer.from(protobuf.Writer.create().uint32(0x0a).string(service).finish());
}

function decodeStatus(bytes: Buffer): number {
  return bytes[0] === 0x08 ? (bytes[1] ?? 0) : 0;
}

function servingResult(serving: number): ProbeResult {
  if (serving === 1) return { outcome: 'success', output: 'service healthy' };
  const names = ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN'];
  return { outcome: 'failure', output: `service unhealthy (responded with "${names[serving] ?? serving}")` };
}

function failureResult(
  err: ServiceError,
  {
    address,
    timeoutMs,
    connected,
  }: { readonly address: string; readonly timeoutMs: number; readonly connected: boolean },
): ProbeResult {
  if (err.code === status.DEADLINE_EXCEEDED && !connected)
    return {
      outcome: 'failure',
      output: `timeout: failed to connect service "${address}" within ${timeoutMs / 1000}s: context deadline exceeded`,
    };
  if (err.code === status.DEADLINE_EXCEEDED)
    return { outcome: 'failure', output: `timeout: health rpc did not complete within ${timeoutMs / 1000}s` };
  if (err.code === status.UNIMPLEMENTED)
    return {
      outcome: 'failure',
      output: `error: this server does not implement the grpc health protocol (grpc.health.v1.Health): ${err.details}`,
    };
  // NOT_FOUND is NotFound in Go.
  const code = status[err.code].replace(
    /([A-Z])([A-Z]*)_?/g,
    (_, first: string, rest: string) => first + rest.toLowerCase(),
  );
  return {
    outcome: 'failure',
    output: `error: health rpc probe failed: rpc error: code = ${code} desc = ${err.details}`,
  };
}
