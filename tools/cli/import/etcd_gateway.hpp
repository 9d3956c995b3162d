// SPDX-License-Identifier: Apache-2.0
/// \file Calls to the JSON gateway of a running etcd.
#pragma once

#include <nlohmann/json.hpp>

#include <memory>
#include <string>

namespace httplib {
class Client;
}  // namespace httplib

namespace atomix::tools::etcd_import {

struct etcd_address {
  std::string url;
  std::string ca;  ///< this and the next two are paths, and may be empty
  std::string certificate;
  std::string key;
  std::string user = {};  ///< empty: no login
  std::string password = {};
};

/// Returns what is wrong with the URL or the files; empty if nothing is.
[[nodiscard]] std::string complaint_about(const etcd_address& address);

/// Its functions throw an error whose text is a clause, such as "it accepts no connection".
class etcd_gateway {
 public:
  explicit etcd_gateway(etcd_address address);
  etcd_gateway(const etcd_gateway&) = delete;
  etcd_gateway& operator=(const etcd_gateway&) = delete;
  ~etcd_gateway();

  /// `method` is the path after "/v3/".
  [[nodiscard]] nlohmann::json call(const std::string& method, const nlohmann::json& request);

 private:
  struct answer {
    int status = 0;
    std::string body;
  };

  [[nodiscard]] answer post(const std::string& method, const nlohmann::json& request);
  [[nodiscard]] static nlohmann::json content_of(const answer& received);
  void log_in();

  const etcd_address address_;
  const std::unique_ptr<httplib::Client> client_;
  bool has_answered_ = false;
};

}  // namespace atomix::tools::etcd_import
