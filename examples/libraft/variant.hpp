// SPDX-License-Identifier: Apache-2.0
// The adapters that the tests compare.
#pragma once

namespace libraft_example {

enum class variant {
  correct,
  confirms_before_sync,  // tells libraft that an append is done when it has only begun
  forgets_its_vote,      // saves the term, but not the vote
};

}  // namespace libraft_example
