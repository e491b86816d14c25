import { status } from '@grpc/grpc-js';

/** The gRPC status and the text of every error, the same as in etcd v3, because clients match on the text. */
const table = {
  emptyKey: [status.INVALID_ARGUMENT, 'etcdserver: key is not provided'],
  keyNotFound: [status.INVALID_ARGUMENT, 'etcdserver: key not found'],
  valueProvided: [status.INVALID_ARGUMENT, 'etcdserver: value is provided'],
  leaseProvided: [status.INVALID_ARGUMENT, 'etcdserver: lease is provided'],
  tooManyOps: [status.INVALID_ARGUMENT, 'etcdserver: too many operations in txn request'],
  duplicateKey: [status.INVALID_ARGUMENT, 'etcdserver: duplicate key given in txn request'],
  invalidSortOption: [status.INVALID_ARGUMENT, 'etcdserver: invalid sort option'],
  compacted: [status.OUT_OF_RANGE, 'etcdserver: mvcc: required revision has been compacted'],
  futureRevision: [status.OUT_OF_RANGE, 'etcdserver: mvcc: required revision is a future revision'],
  noSpace: [status.RESOURCE_EXHAUSTED, 'etcdserver: mvcc: database space exceeded'],
  leaseNotFound: [status.NOT_FOUND, 'etcdserver: requested lease not found'],
  leaseExists: [status.FAILED_PRECONDITION, 'etcdserver: lease already exists'],
  leaseTtlTooLarge: [status.OUT_OF_RANGE, 'etcdserver: too large lease TTL'],
  memberNotFound: [status.NOT_FOUND, 'etcdserver: member not found'],
  memberExists: [status.FAILED_PRECONDITION, 'etcdserver: member ID already exist'],
  peerUrlExists: [status.FAILED_PRECONDITION, 'etcdserver: Peer URLs already exists'],
  memberBadUrls: [status.INVALID_ARGUMENT, 'etcdserver: given member URLs are invalid'],
  notEnoughStarted: [
    status.FAILED_PRECONDITION,
    'etcdserver: re-configuration failed due to not enough started members',
  ],
  memberNotLearner: [status.FAILED_PRECONDITION, 'etcdserver: can only promote a learner member'],
  learnerNotReady: [
    status.FAILED_PRECONDITION,
    'etcdserver: can only promote a learner member which is in sync with leader',
  ],
  tooManyLearners: [status.FAILED_PRECONDITION, 'etcdserver: too many learner members in cluster'],
  notForLearners: [status.FAILED_PRECONDITION, 'etcdserver: rpc not supported for learner'],
  unhealthy: [status.UNAVAILABLE, 'etcdserver: unhealthy cluster'],
  requestTooLarge: [status.INVALID_ARGUMENT, 'etcdserver: request is too large'],
  tooManyRequests: [status.RESOURCE_EXHAUSTED, 'etcdserver: too many requests'],
  authNotEnabled: [status.FAILED_PRECONDITION, 'etcdserver: authentication is not enabled'],
  rootUserNotExist: [status.FAILED_PRECONDITION, 'etcdserver: root user does not exist'],
  rootRoleNotExist: [status.FAILED_PRECONDITION, 'etcdserver: root user does not have root role'],
  userExists: [status.FAILED_PRECONDITION, 'etcdserver: user name already exists'],
  userEmpty: [status.INVALID_ARGUMENT, 'etcdserver: user name is empty'],
  userNotFound: [status.FAILED_PRECONDITION, 'etcdserver: user name not found'],
  roleExists: [status.FAILED_PRECONDITION, 'etcdserver: role name already exists'],
  roleNotFound: [status.FAILED_PRECONDITION, 'etcdserver: role name not found'],
  roleEmpty: [status.INVALID_ARGUMENT, 'etcdserver: role name is empty'],
  authFailed: [status.INVALID_ARGUMENT, 'etcdserver: authentication failed, invalid user ID or password'],
  passwordForNoPasswordUser: [status.UNKNOWN, 'auth: authentication failed, password was given for no password user'],
  permissionNotGiven: [status.INVALID_ARGUMENT, 'etcdserver: permission not given'],
  permissionDenied: [status.PERMISSION_DENIED, 'etcdserver: permission denied'],
  roleNotGranted: [status.FAILED_PRECONDITION, 'etcdserver: role is not granted to the user'],
  permissionNotGranted: [status.FAILED_PRECONDITION, 'etcdserver: permission is not granted to the role'],
  invalidAuthToken: [status.UNAUTHENTICATED, 'etcdserver: invalid auth token'],
  invalidAuthManagement: [status.INVALID_ARGUMENT, 'etcdserver: invalid auth management'],
  passwordTooLong: [status.INVALID_ARGUMENT, 'bcrypt: password length exceeds 72 bytes'],
  tokenSigning: [status.UNKNOWN, 'auth: this member only verifies tokens (--auth-token has no priv-key)'],
  authOldRevision: [status.INVALID_ARGUMENT, 'etcdserver: revision of auth store is old'],
  noLeader: [status.UNAVAILABLE, 'etcdserver: no leader'],
  notLeader: [status.FAILED_PRECONDITION, 'etcdserver: not leader'],
  leaderChanged: [status.UNAVAILABLE, 'etcdserver: leader changed'],
  stopped: [status.UNAVAILABLE, 'etcdserver: server stopped'],
  timeout: [status.UNAVAILABLE, 'etcdserver: request timed out'],
  badTransferee: [status.FAILED_PRECONDITION, 'etcdserver: bad leader transferee'],
  corrupt: [status.DATA_LOSS, 'etcdserver: corrupt cluster'],
  wrongDowngradeVersionFormat: [status.INVALID_ARGUMENT, 'etcdserver: wrong downgrade target version format'],
  invalidDowngradeTargetVersion: [status.INVALID_ARGUMENT, 'etcdserver: invalid downgrade target version'],
  noInflightDowngrade: [status.FAILED_PRECONDITION, 'etcdserver: no inflight downgrade job'],
  unknownMethod: [status.UNKNOWN, 'etcdserver: unknown method'],
  canceled: [status.CANCELLED, 'etcdserver: request canceled'],
  electionLeaderMissing: [status.UNKNOWN, '"leader" field must be provided'],
  electionNoLeader: [status.UNKNOWN, 'election: no leader'],
  electionNotLeader: [status.UNKNOWN, 'election: not leader'],
  sessionExpired: [status.UNKNOWN, 'mutex: session is expired'],
  /** Not an upstream error. Reports a feature that this server does not implement. */
  unsupported: [status.UNIMPLEMENTED, 'etcdserver: not supported by this server'],
} as const;

export type EtcdErrorCode = keyof typeof table;

/** Returns the code of an error text from another member. */
export function errorCodeOfText(text: string): EtcdErrorCode | undefined {
  return (Object.keys(table) as EtcdErrorCode[]).find((code) => table[code][1] === text);
}

export class EtcdError extends Error {
  override readonly name = 'EtcdError';
  readonly code: EtcdErrorCode;
  constructor(code: EtcdErrorCode, detail?: string, options?: ErrorOptions) {
    super(detail === undefined ? table[code][1] : `${table[code][1]}: ${detail}`, options);
    this.code = code;
  }
  get grpcStatus(): status {
    return table[this.code][0];
  }
}

/** An error that clients get with its text but with the status UNKNOWN. */
export class TextOnlyError extends EtcdError {
  constructor(cause: EtcdError) {
    super(cause.code, undefined, { cause });
    this.message = cause.message;
  }
  override get grpcStatus(): status {
    return status.UNKNOWN;
  }
}
