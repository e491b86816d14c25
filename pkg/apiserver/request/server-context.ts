import type { Aggregation } from '../aggregation/aggregation.ts';
import type { Auditor } from '../audit/audit.ts';
import type { Impersonation } from '../authorization/impersonation.ts';
import type { Logger } from '../../base/log.ts';
import type { MemoryPressure } from '../../base/memory/memory-pressure.ts';
import type { ConnectHandler, VirtualResource } from '../contracts/handlers.ts';
import type { Authenticator } from '../contracts/authenticator.ts';
import type { RequestInterceptor } from '../contracts/request-interceptor.ts';
import type { FlowController } from '../flow-control/flow-controller.ts';
import type { RejectionReason } from '../flow-control/queue-set.ts';
import type { ObjectContext } from '../objects/object-context.ts';
import type { InFlight } from './in-flight.ts';
import type { OriginCheck } from './cors.ts';
import type { Journal } from '../steps/journal.ts';
import type { Routes } from '../routes/routes.ts';
import type { PublicHandler } from './public-handler.ts';

/** The parts of the server that the stages of a request use; tests replace them one by one. */
export interface ServerContext extends ObjectContext {
  readonly authenticator: Authenticator;
  readonly impersonation: Impersonation;
  /** Absent without an audit policy. */
  readonly auditor?: Auditor;
  /** Routes to the servers behind APIServices; absent: this server handles everything itself. */
  readonly aggregation?: Aggregation;
  readonly virtual: readonly VirtualResource[];
  readonly connect: readonly ConnectHandler[];
  /** Priority and fairness; absent with --enable-priority-and-fairness=false: the in-flight limits apply then. */
  readonly flows?: FlowController;
  readonly countRejected?: (level: string, schema: string, rejection: RejectionReason) => void;
  readonly inFlight: InFlight;
  readonly memoryPressure?: MemoryPressure | undefined;
  /** Serves everything that is not a resource: discovery, OpenAPI, health, metrics, version. */
  readonly site: Routes;
  readonly publicHandler?: PublicHandler | undefined;
  readonly intercept?: RequestInterceptor | undefined;
  readonly logger: Logger;
  /** The author of each write, and the steps of all processes while a client watches /debug/steps. */
  readonly journal: Journal;
  /** --cors-allowed-origins; absent: pages of other origins may not read responses. */
  readonly origins?: OriginCheck;
  /** The Strict-Transport-Security header of every response. */
  readonly transportSecurity?: string;
  /** --request-timeout; 0: no limit. */
  readonly requestTimeoutMs: number;
}
