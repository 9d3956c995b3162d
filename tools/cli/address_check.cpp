// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/address_check.hpp"

#include "net/address.hpp"

namespace atomix::must_be {

text_check address() {
  return [](const std::string& given) {
    return std::string{net::parse_address(given).status().message()};
  };
}

}  // namespace atomix::must_be
