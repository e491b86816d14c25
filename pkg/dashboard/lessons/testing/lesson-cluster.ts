import { VirtualClock } from '../../../base/clock.ts';
import { type TestCluster, startTestCluster } from '../../../embedded/simulator/testing/test-cluster.ts';
import type { Begun } from '../start-lesson.ts';
import type { Kubectl } from '../lesson-kubectl.ts';
import { namespaceOf, type Lesson } from '../lesson.ts';
import { isSolved } from './is-solved.ts';

const stepMs = 1000;

/** A cluster whose containers are played, where time passes as fast as this computer can. */
export class Classroom {
  readonly learner: TestCluster;

  private constructor(learner: TestCluster) {
    this.learner = learner;
  }

  static async open(nodes = 3): Promise<Classroom> {
    // Long ago: clients check certificates by the time of day.
    return new Classroom(
      await startTestCluster({ clock: new VirtualClock(Date.parse('2001-01-01T00:30:00Z')), nodes }),
    );
  }

  /** kubectl in the lesson's namespace. Time passes until it has answered. */
  kubectl(lesson: Lesson): Kubectl {
    return async (words, input = '') => {
      let isOver = false;
      const answer = this.learner
        .kubectl(words, { namespace: namespaceOf(lesson), readFile: () => Promise.resolve(input) })
        .finally(() => {
          isOver = true;
        });
      for (let turn = 0; turn < 20 && !isOver; turn++) await new Promise(setImmediate);
      while (!isOver) await this.learner.plane.advance(stepMs);
      return answer;
    };
  }

  /** Whether the lesson's task is done now. */
  isSolved(lesson: Lesson, begun: Begun): Promise<boolean> {
    return isSolved(lesson, begun, this.kubectl(lesson));
  }

  /** Lets time pass until the task is done, at most so long. */
  async becomesSolved(lesson: Lesson, begun: Begun, withinMs: number): Promise<boolean> {
    for (let passedMs = 0; passedMs < withinMs; passedMs += 5 * stepMs) {
      if (await this.isSolved(lesson, begun)) return true;
      await this.learner.plane.advance(5 * stepMs);
    }
    return false;
  }
}
