// SPDX-License-Identifier: Apache-2.0
// The adapters that the tests compare.
#pragma once

namespace libraft_example {

enum class variant {
  correct,
  confirms_before_sync,  // tells libraft that an append is done when it has only begun
  forgets_its_vote,      // saves the term, but not the vote
  without_commit_guard,  // leaves a bug of libraft in effect: see commit_guard.hpp
  without_reply_guard,   // leaves another one in effect: see reply_guard.hpp
};

}  // namespace libraft_example
