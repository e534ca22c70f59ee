// Begins with the files that take long although they are small: without the times of an earlier
// run, jest begins with the largest files.
const { default: Sequencer } = require("@jest/test-sequencer");

const takesLong = /\.suite\.ts$|\/test\/(?:why-not\/|isolation\.)/;

module.exports = class SlowFirst extends Sequencer {
  sort(tests) {
    const sorted = super.sort(tests);
    return [
      ...sorted.filter(({ path }) => takesLong.test(path)),
      ...sorted.filter(({ path }) => !takesLong.test(path)),
    ];
  }
};
