// The values of the cause `reason` of an Error. A reason tells a program more than the code does.
// The texts are part of the protocol, so they never change.
//
// agents.h has the reasons why a node may not join. LockEnd has those why a lock has ended.
#pragma once

namespace dfs::reason {

// Tickets and grants (`login_needed`, `denied`).
inline constexpr auto kMissing = "missing";         // the request shows none
inline constexpr auto kMalformed = "malformed";     // the bytes are no ticket or grant
inline constexpr auto kForged = "forged";           // no head of this cluster signed it
inline constexpr auto kForeign = "foreign";         // the ticket is for another cluster
inline constexpr auto kUnknownKey = "unknown-key";  // an unknown key signed the ticket
inline constexpr auto kEarly = "early";             // the ticket is not valid yet
inline constexpr auto kExpired = "expired";         // its time is over
inline constexpr auto kRevoked = "revoked";         // its session has ended
inline constexpr auto kMustChange = "must-change";  // the user must change the password first
inline constexpr auto kUnheard =
    "unheard";                             // the actor has not heard of ended sessions for too long
inline constexpr auto kObject = "object";  // the grant is for another object
inline constexpr auto kRight = "right";    // the grant gives another right
inline constexpr auto kNode = "node";      // the grant is for another node
inline constexpr auto kWarrant = "warrant";  // only a head gives the right to write
inline constexpr auto kGrant = "grant";      // the sender shows no grant for the object

// Users and rights (`denied`).
inline constexpr auto kPassword = "password";    // the name or the password is wrong
inline constexpr auto kThrottled = "throttled";  // too many log-ins have failed
inline constexpr auto kClosed = "closed";        // the cluster takes no sign-ups
inline constexpr auto kRole = "role";      // only an administrator, a node or a head may do that
inline constexpr auto kToken = "token";    // a service token may not do that
inline constexpr auto kTicket = "ticket";  // the limits of this ticket forbid it
inline constexpr auto kRights = "rights";  // the mode or the access list forbids it
inline constexpr auto kLock = "lock";      // the lock belongs to another owner
inline constexpr auto kFence = "fence";    // the proof of the lock is not valid

// The second factor (`denied`). The password was right.
inline constexpr auto kCodeNeeded = "code-needed";      // the request has no code
inline constexpr auto kCode = "code";                   // the code is wrong or used
inline constexpr auto kFactorNeeded = "factor-needed";  // this administrator must add a factor

// Log-ins by LDAP and OpenID Connect (`denied`).
inline constexpr auto kProviderAway = "provider-away";  // the heads cannot ask the server
inline constexpr auto kAnswer = "answer";      // the provider's answer is forged, used or too old
inline constexpr auto kIdentity = "identity";  // the person is known there, but may not come in

// Names, content and mounts.
inline constexpr auto kStale = "stale";           // the inode was removed
inline constexpr auto kNames = "names";           // a name on the way now means another inode
inline constexpr auto kClaim = "claim";           // the rights that a kernel has checked are old
inline constexpr auto kOvertaken = "overtaken";   // another client has changed the attributes
inline constexpr auto kSession = "session";       // the mount must open a new session first
inline constexpr auto kLate = "late";             // the change would replace later work
inline constexpr auto kShutOut = "shut-out";      // the mount gets no session any more
inline constexpr auto kReplaced = "replaced";     // a put has replaced the content
inline constexpr auto kPool = "pool";             // the content belongs into another pool
inline constexpr auto kQuota = "quota";           // the move would cross the border of a quota
inline constexpr auto kLinks = "links";           // the file has too many names
inline constexpr auto kLocks = "locks";           // there are too many file locks
inline constexpr auto kLease = "lease";           // a mount has a lease there
inline constexpr auto kHeadsFull = "heads_full";  // the disks of the heads are full

// Buckets and their objects.
inline constexpr auto kAccessKey = "access-key";   // the access key is unknown or has ended
inline constexpr auto kSignature = "signature";    // the signature of the request is wrong
inline constexpr auto kGateway = "gateway";        // the gateway's own ticket is not valid
inline constexpr auto kBucket = "bucket";          // the error is about the bucket
inline constexpr auto kOwn = "own";                // the bucket exists, and the asker owns it
inline constexpr auto kVersioning = "versioning";  // the state of versioning forbids it
inline constexpr auto kNoLock = "no-lock";         // the bucket has no object lock
inline constexpr auto kRetention = "retention";    // an object lock forbids it
inline constexpr auto kVersion = "version";        // the key has no such version
inline constexpr auto kMarker = "marker";          // the version is a delete marker
inline constexpr auto kCondition = "condition";    // a condition does not hold
inline constexpr auto kUpload = "upload";          // there is no such multipart upload
inline constexpr auto kPart = "part";              // a part is missing or was sent again
inline constexpr auto kSource = "source";          // the source of a copy has changed
inline constexpr auto kSlices = "slices";  // the content is too large or too fragmented to share
inline constexpr auto kCustomerKey = "customer-key";  // only the key of an S3 client opens it

// The cluster.
inline constexpr auto kNoLeader = "no_leader";  // no head leads
inline constexpr auto kStranger = "stranger";   // the broker does not know the sender's key
inline constexpr auto kRestored = "restored";   // a restore of the heads has removed these events
inline constexpr auto kConfirm = "confirm";     // the operator must confirm the step
inline constexpr auto kNodes = "nodes";         // the agent may start no more nodes
inline constexpr auto kDisk = "disk";           // the agent's disk has too little space

// After a restore from a vault. The cause `objects` has their numbers.
inline constexpr auto kInVault = "in-vault";   // the content is not on the nodes yet
inline constexpr auto kFetching = "fetching";  // the same, and it is on its way; keep asking
inline constexpr auto kLost = "lost";          // the vault does not have it

// This side.
inline constexpr auto kShorter = "shorter";      // the source file became shorter
inline constexpr auto kAmbiguous = "ambiguous";  // the text can mean two things

}  // namespace dfs::reason
