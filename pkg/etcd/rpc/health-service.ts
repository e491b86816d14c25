import { status } from '@grpc/grpc-js';
import type { GrpcServer } from '../../transport/grpc/grpc-server.ts';

/** grpc.health.v1, whose two messages are one field each: request {1: service}, response {1: status}. */
const serving = Buffer.from([0x08, 1]);
const unknownService = Buffer.from([0x08, 3]);

/**
 * Adds the health service for gRPC probes. As in upstream, every running member reports SERVING; /readyz checks more.
 * The only known service is the server as a whole, with an empty name.
 */
export function addHealthService(server: GrpcServer): void {
  server.handle('/grpc.health.v1.Health/Check', (call) => ({
    message: (request) => {
      if (request.length <= 2) call.finish(serving);
      else call.fail(status.NOT_FOUND, 'unknown service');
    },
  }));
  // The stream stays open, as the protocol requires, although the status never changes.
  server.handle('/grpc.health.v1.Health/Watch', (call) => ({
    message: (request) => call.write(request.length <= 2 ? serving : unknownService),
  }));
}
