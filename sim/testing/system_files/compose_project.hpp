// SPDX-License-Identifier: Apache-2.0
/// \file Translates a Compose project into the table of a system.
#pragma once

#include "actors/base/toml_text.hpp"
#include "sim/testing/system_files/compose_value.hpp"

#include <filesystem>
#include <map>
#include <string>

namespace atomix::guest {

struct compose_project {
  compose_value all;
  std::map<std::string, compose_value> services;  ///< those with at least one replica
  std::filesystem::path directory;
};

// All functions throw `wrong_project`. `roles` has a table for each service.

/// Names all keys at once that change the behaviour of a service, and that cannot be honoured.
void refuse_unknown_keys(const compose_project& project);
[[nodiscard]] std::int64_t replicas_of(const compose_value& service);
/// Adds its command, user, health check, dependencies and restarts.
void add_process(const compose_project& project, const compose_value& service, toml::table& role);
void add_storage(const compose_project& project, toml::table& roles);
void add_names_and_addresses(const compose_project& project, toml::table& roles);

}  // namespace atomix::guest
