import { sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { EtcdServer } from './etcd-server.ts';

const pauseMs = 200;

/** Publishes this member's name and client URLs, retries until the cluster has them, and logs that it is ready. */
export async function publishMember(
  server: EtcdServer,
  name: string,
  clientUrls: readonly string[],
  { signal }: { readonly signal: AbortSignal },
): Promise<void> {
  const { clock, logger } = server.options;
  let warned = false;
  while (!signal.aborted) {
    try {
      await publishIfChanged(server, name, clientUrls);
      // Programs that start etcd wait for this message of upstream.
      logger.info({ member: name }, 'ready to serve client requests');
      return;
    } catch (cause) {
      if (!warned && !signal.aborted) {
        logger.warn(
          { err: errorMessage(cause) },
          'cannot publish this member yet because the cluster does not accept writes; retrying',
        );
      }
      warned = true;
      await sleep(clock, pauseMs, { signal }).catch(() => undefined);
    }
  }
}

async function publishIfChanged(server: EtcdServer, name: string, clientUrls: readonly string[]): Promise<void> {
  const isListed = (): boolean => {
    const member = server.state.membership.get(server.memberId);
    return member?.name === name && member.clientUrls.join() === clientUrls.join();
  };
  if (isListed()) {
    // An entry that is not applied yet may hold other values.
    await server.linearize();
    if (isListed()) return;
  }
  await server.propose({
    cluster_member_attr_set: {
      member_ID: server.memberId.toString(),
      member_attributes: { name, client_urls: [...clientUrls] },
    },
  });
  server.options.logger.info({ member: name, clientUrls }, 'published this member to the cluster');
}
