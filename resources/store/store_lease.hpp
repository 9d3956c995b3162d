// SPDX-License-Identifier: Apache-2.0
/// \file Leases of a store. When one ends, its keys are removed in one revision.
#pragma once

#include "resources/handle/listening.hpp"
#include "resources/store/store_entry.hpp"

#include <chrono>
#include <memory>

namespace atomix {

/// What the store knows of a lease.
struct lease_info {
  lease_id id = 0;                         ///< within its store
  std::chrono::milliseconds ttl{0};        ///< as granted; 0: it follows a session
  std::chrono::milliseconds remaining{0};  ///< time until it ends, unless it is renewed
  std::vector<std::string> keys = {};      ///< the keys that end with it, in order
};

/// A lease that this client keeps. It is revoked when its last copy is destroyed. Thread-safe.
class store_lease {
 public:
  /// No lease.
  store_lease() = default;

  /// The id to pass to `store::put`.
  [[nodiscard]] lease_id id() const { return id_; }
  /// Ready, always with an error, when the client must no longer rely on the lease. If renewals get
  /// no answer, that is before the cluster removes its keys. Continuations do not wait behind other
  /// callbacks.
  /// Errors: deadline_exceeded – it was not renewed in time; aborted – its session has ended;
  /// not_found – it was revoked; cancelled – its last copy is gone; the error of a renewal.
  [[nodiscard]] future<void> lost() const { return lost_; }
  /// Returns false once `lost` is ready.
  [[nodiscard]] bool is_held() const { return !lost_.is_ready(); }

 private:
  friend class store_base;

  lease_id id_ = 0;
  future<void> lost_ = ready_future<void>(absl::CancelledError());
  std::shared_ptr<listening> keeping_;
};

}  // namespace atomix
