import type { LeaseKeepAliveResponse } from '../../../pkg/generated/grpc/etcd.ts';
import type { RpcMember } from '../../../pkg/etcd/rpc/member.ts';
import type { AtLeader } from '../../../pkg/etcd/server/leader-forwarding.ts';
import type { Network } from './network.ts';
import type { Life, World } from './world.ts';

interface Leader {
  readonly number: number;
  readonly process: { readonly rpc: RpcMember } | undefined;
}

/** A minimal fake of the gRPC stream on which a follower forwards lease requests to the leader. */
export function leaseStream(
  { world, network }: { readonly world: World; readonly network: Network },
  life: Life,
  to: Leader,
): ReturnType<ConstructorParameters<typeof AtLeader>[1]> {
  const makeBidiStreamRequest = (): object => {
    const listeners = new Map<string, (value: unknown) => void>();
    const fail = (): void => listeners.get('error')?.(new Error('unreachable'));
    const timer = world.after(5000, life, 'call deadline', fail);
    const answer = (response: LeaseKeepAliveResponse | undefined): void => {
      network.call(
        to.number,
        life.owner,
        'lease answer',
        () => {
          timer.cancel();
          if (response === undefined) fail();
          else listeners.get('data')?.(response);
        },
        () => undefined,
      );
    };
    return {
      on: (event: string, listener: (value: unknown) => void) => {
        listeners.set(event, listener);
      },
      write: (request: { ID?: string }) =>
        network.call(
          life.owner,
          to.number,
          'lease',
          () => {
            to.process?.rpc.leases.keepAlive(request, true).then(
              (response) => answer(response),
              () => answer(undefined),
            );
          },
          () => {
            timer.cancel();
            fail();
          },
        ),
      end: () => undefined,
      cancel: () => timer.cancel(),
    };
  };
  return { makeBidiStreamRequest } as never;
}
