// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/failure.hpp"

#include "resources/handle/consistency.hpp"

#include <string>

namespace atomix::tools {

int fail(const absl::Status& why) {
  std::string sentence{why.message()};
  if (certainty_of(why) == certainty::unknown) {
    if (!sentence.ends_with('.')) sentence += '.';
    sentence += " It is unknown whether the call took effect.";
  }
  return fail(sentence);
}

}  // namespace atomix::tools
