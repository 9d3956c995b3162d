// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/operation_words.hpp"

#include "sim/service/resources/resource_type.hpp"

#include <functional>
#include <map>
#include <memory>
#include <utility>

namespace atomix::sim {
namespace {

/// Returns the specification that describes the calls of `type`; null if that is not in the
/// catalog.
const specification* words_of(std::string_view type) {
  using all = std::map<std::string, std::unique_ptr<const specification>, std::less<>>;
  static const all known = [] {
    all made;
    for (const resource_type& each : resource_types())
      made.emplace(each.name, each.specify());
    return made;
  }();
  const auto found = known.find(type);
  return found == known.end() ? nullptr : found->second.get();
}

}  // namespace

described_call describe_call(
    const resource_name& resource,
    bool is_query,
    std::string_view operation,
    const more_words& more) {
  const specification* const words = words_of(resource.type);
  if (words == nullptr && more) {
    if (auto said = more(resource, is_query, operation)) return *std::move(said);
  }
  described_call said;
  if (!is_query && operation.empty()) {
    said.f = "delete";
  } else if (words != nullptr) {
    said = words->describe_call(is_query, operation);
  } else {
    said.f = is_query ? "query" : "command";
  }
  // Some calls concern only a part of the resource, such as a key.
  said.object = said.object.empty() ? resource.name : resource.name + " " + said.object;
  return said;
}

described_answer describe_answer(
    const resource_name& resource,
    bool is_query,
    std::string_view operation,
    std::string_view answer) {
  const specification* const words = words_of(resource.type);
  if (words == nullptr || (!is_query && operation.empty())) return {};
  return words->describe_answer(is_query, operation, answer);
}

described_event describe_event(std::string_view type, std::string_view event) {
  const specification* const words = words_of(type);
  return words == nullptr ? described_event{} : words->describe_event(event);
}

std::string event_words(std::string_view type, std::string_view event) {
  const specification* const words = words_of(type);
  return words == nullptr ? std::string{} : words->show_event(event);
}

}  // namespace atomix::sim
