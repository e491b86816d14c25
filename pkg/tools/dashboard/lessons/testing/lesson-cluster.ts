import { VirtualClock } from '../../../../base/clock.ts';
import type { Transport } from '../../../../client/transport.ts';
import { modelOf } from '../../../diagnosis/model/model.ts';
import { History } from '../../../history/history.ts';
import { latestRevision, readHistory } from '../../../recording/read-history.ts';
import { type TestCluster, startTestCluster } from '../../../../libraries/simulator/testing/test-cluster.ts';
import type { StartedLesson } from '../start-lesson.ts';
import type { Kubectl } from '../lesson-kubectl.ts';
import { namespaceOf, type Lesson } from '../lesson.ts';
import { isSolved, queryOutputs } from './is-solved.ts';

const stepMs = 1000;

/** A cluster with simulated containers, in virtual time. */
export class LessonCluster {
  readonly cluster: TestCluster;

  private constructor(cluster: TestCluster) {
    this.cluster = cluster;
  }

  static async open(nodes = 3): Promise<LessonCluster> {
    // Start in the past, because clients validate certificates against the real time.
    return new LessonCluster(
      await startTestCluster({ clock: new VirtualClock(Date.parse('2001-01-01T00:30:00Z')), nodes }),
    );
  }

  /** Returns a kubectl for the lesson's namespace that advances virtual time until each command exits. */
  kubectl(lesson: Lesson): Kubectl {
    return async (args, input = '') => {
      let isOver = false;
      const result = this.cluster
        .kubectl(args, { namespace: namespaceOf(lesson), readFile: () => Promise.resolve(input) })
        .finally(() => {
          isOver = true;
        });
      for (let turn = 0; turn < 20 && !isOver; turn++) await new Promise(setImmediate);
      while (!isOver) await this.cluster.plane.advance(stepMs);
      return result;
    };
  }

  isSolved(lesson: Lesson, started: StartedLesson): Promise<boolean> {
    return isSolved(lesson, started, this.kubectl(lesson));
  }

  revision(): Promise<number> {
    return latestRevision(this.#transport(), AbortSignal.timeout(10_000));
  }

  /** Reports whether the check passes at any revision after `since`, with the present output of its queries. */
  async wasEverSolved(lesson: Lesson, started: StartedLesson, since: number): Promise<boolean> {
    const history = new History();
    await readHistory(this.#transport(), history, since);
    const outputs = await queryOutputs(lesson, started, this.kubectl(lesson));
    for (let count = 0; count <= history.changes.length; count++) {
      if (lesson.check({ ...started, model: modelOf(history.stateAfter(count)), outputs })) return true;
    }
    return false;
  }

  #transport(): Transport {
    return this.cluster.plane.transport('kubernetes-admin', 'system:masters');
  }

  /** Advances time until the lesson is solved or `withinMs` have passed. */
  async becomesSolved(lesson: Lesson, started: StartedLesson, withinMs: number): Promise<boolean> {
    for (let passedMs = 0; passedMs < withinMs; passedMs += 5 * stepMs) {
      if (await this.isSolved(lesson, started)) return true;
      await this.cluster.plane.advance(5 * stepMs);
    }
    return false;
  }
}
