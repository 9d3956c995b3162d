// SPDX-License-Identifier: Apache-2.0
#include "server/http/exchange.hpp"

#include <absl/strings/ascii.h>

#include <algorithm>
#include <iterator>

namespace atomix::server::http {

void request_head::clear() {
  text_.clear();
  sizes_.clear();
}

void request_head::add(std::string_view name, std::string_view value) {
  std::ranges::transform(name, std::back_inserter(text_), [](char each) {
    return absl::ascii_tolower(static_cast<unsigned char>(each));
  });
  text_ += value;
  sizes_.emplace_back(name.size(), value.size());
}

std::optional<std::string_view> request_head::find(std::string_view name) const {
  std::optional<std::string_view> found;
  std::string_view rest = text_;
  for (const auto& [name_size, value_size] : sizes_) {
    if (rest.substr(0, name_size) == name) found = rest.substr(name_size, value_size);
    rest.remove_prefix(name_size + value_size);
  }
  return found;
}

std::string_view request_head::path() const {
  const std::string_view target = find(":path").value_or("");
  return target.substr(0, target.find('?'));
}

std::optional<std::string_view> request_head::parameter(std::string_view name) const {
  std::string_view rest = find(":path").value_or("").substr(path().size());
  while (!rest.empty()) {
    rest.remove_prefix(1);
    const std::string_view pair = rest.substr(0, rest.find('&'));
    if (pair.substr(0, pair.find('=')) == name)
      return pair.substr(std::min(pair.size(), name.size() + 1));
    rest.remove_prefix(pair.size());
  }
  return std::nullopt;
}

}  // namespace atomix::server::http
